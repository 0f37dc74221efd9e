import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * The clients of clients.py. Each has prepared statements of its own, and two of three have a tenant. Arguments: a JDBC URL, the number of
 * clients, and how many are active at once. For each line of the input, every client reads and writes once. Any error or wrong answer ends the program.
 */
final class ManyClients {
    private ManyClients() {}

    private record Client(int number, String tenant, PreparedStatement read, PreparedStatement write) {
        static Client open(String url, int number) throws SQLException {
            Connection connection = DriverManager.getConnection(url, "app", System.getenv("PGPASSWORD"));
            String tenant = number % 3 == 0 ? null : "tenant " + number;
            if (tenant != null) {
                connection.createStatement().execute("SET app.tenant = '" + tenant + "'");
            }
            String own = number + ", current_setting('app.tenant', true)";
            return new Client(
                    number,
                    tenant,
                    connection.prepareStatement("SELECT " + own),
                    connection.prepareStatement("INSERT INTO visit VALUES (" + own + ") RETURNING *"));
        }

        Client check() throws SQLException {
            for (PreparedStatement statement : List.of(read, write)) {
                try (ResultSet row = statement.executeQuery()) {
                    if (!row.next() || row.getInt(1) != number || !Objects.equals(row.getString(2), tenant)) {
                        throw new IllegalStateException("Client " + number + " has got a wrong answer");
                    }
                }
            }
            return this;
        }
    }

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        try (ExecutorService active = Executors.newFixedThreadPool(Integer.parseInt(arguments[2]))) {
            List<Client> clients = runAll(
                    active,
                    IntStream.range(0, Integer.parseInt(arguments[1]))
                            .<Callable<Client>>mapToObj(number -> () -> Client.open(arguments[0], number))
                            .toList());
            var order = new Random(1);
            while (IO.readln() != null) {
                Collections.shuffle(clients, order);
                runAll(active, clients.stream().<Callable<Client>>map(client -> client::check).toList());
            }
        }
    }

    /** Prints the seconds that all tasks have taken. */
    private static List<Client> runAll(ExecutorService threads, List<Callable<Client>> tasks)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        List<Client> clients = new ArrayList<>();
        for (Future<Client> done : threads.invokeAll(tasks)) {
            clients.add(done.get());
        }
        IO.println("%.1f".formatted((System.nanoTime() - start) / 1e9));
        return clients;
    }
}
