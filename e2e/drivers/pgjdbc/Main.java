// A client of ../judge.py, which describes its input and output.

import module java.sql;

Connection db;
String failure;

void main() throws InterruptedException {
    for (String line = IO.readln(); line != null; line = IO.readln()) {
        String[] words = line.split(" ");
        failure = "failed";
        try {
            if (db != null && words[1].equals("new")) {
                db.close();
            }
            if (db == null || db.isClosed()) {
                db = connect();
            }
            IO.println(transact(Long.parseLong(words[0]), words[2], words[3]));
        } catch (SQLException error) {
            System.err.println(words[0] + " " + error);
            IO.println(failure + " " + Objects.toString(error.getSQLState(), ""));
            rollBack();
        }
    }
}

Connection connect() throws SQLException {
    var settings = new Properties();
    settings.setProperty("user", System.getenv("PGUSER"));
    settings.setProperty("password", System.getenv("PGPASSWORD"));
    settings.setProperty("options", System.getenv("PGOPTIONS"));
    String url = "jdbc:postgresql://%s:%s/%s"
            .formatted(System.getenv("PGHOST"), System.getenv("PGPORT"), System.getenv("PGDATABASE"));
    Connection connection = DriverManager.getConnection(url, settings);
    connection.setAutoCommit(false);
    return connection;
}

/** The driver sends BEGIN as a request of its own, and the first statement without waiting for the answer. */
String transact(long attempt, String column, String ending) throws SQLException, InterruptedException {
    insert(attempt, "first", column);
    Savepoint step = db.setSavepoint();
    insert(attempt, "undone", column);
    db.rollback(step);
    long value = insert(attempt, "last", column);
    Thread.sleep(100);
    if (ending.equals("rollback")) {
        db.rollback();
        return "rolled-back";
    }
    failure = "commit-failed";
    db.commit();
    return "committed " + value;
}

long insert(long attempt, String part, String column) throws SQLException {
    try (var statement = db.prepareStatement("INSERT INTO entry (attempt, part) VALUES (?, ?) RETURNING " + column)) {
        statement.setLong(1, attempt);
        statement.setString(2, part);
        ResultSet rows = statement.executeQuery();
        rows.next();
        return rows.getLong(1);
    }
}

void rollBack() {
    try {
        if (db != null) {
            db.rollback();
        }
    } catch (SQLException error) {
        System.err.println(error);
    }
}
