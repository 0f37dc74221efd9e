package shop;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.cfg.Configuration;

/** A load for benchmarks/scenarios/continuity.py, which describes it. Its argument is the stop file. */
final class Payments {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private Payments() {}

    @Entity(name = "wallet")
    static class Wallet {
        @Id
        String name;

        long balance;
    }

    @Entity(name = "payment")
    static class Payment {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        String wallet;
        long number;
    }

    private static void pay(Session session, long number) {
        Wallet wallet = session.find(Wallet.class, "hibernate", LockModeType.PESSIMISTIC_WRITE);
        LockSupport.parkNanos(PAUSE.toNanos());
        wallet.balance++;
        var payment = new Payment();
        payment.wallet = wallet.name;
        payment.number = number;
        session.persist(payment);
    }

    private static String attempt(SessionFactory factory, long number) {
        try {
            factory.inTransaction(session -> pay(session, number));
            return "ok";
        } catch (PersistenceException failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof SQLException error && error.getSQLState() != null) {
                    return error.getSQLState();
                }
            }
            return "lost";
        }
    }

    static void main(String[] arguments) {
        try (HikariDataSource database = Main.connect();
                SessionFactory factory = new Configuration()
                        .addAnnotatedClass(Wallet.class)
                        .addAnnotatedClass(Payment.class)
                        .buildSessionFactory(new StandardServiceRegistryBuilder()
                                .applySetting("hibernate.connection.datasource", database)
                                .build())) {
            for (long number = 1; !Files.exists(Path.of(arguments[0])); number++) {
                long start = System.currentTimeMillis();
                String outcome = attempt(factory, number);
                System.out.println(start + " " + (System.currentTimeMillis() - start) + " " + outcome);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
