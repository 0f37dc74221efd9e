package shop;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Timeout;
import java.math.BigDecimal;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.LockTimeoutException;

/** Uses Flyway, HikariCP and Hibernate like an application, and fails at the first wrong result. */
final class Main {
    private Main() {}

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }

    static HikariDataSource connect() {
        Map<String, String> environment = System.getenv();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:postgresql://%s:%s/%s"
                .formatted(environment.get("PGHOST"), environment.get("PGPORT"), environment.get("PGDATABASE")));
        config.setUsername(environment.get("PGUSER"));
        config.setPassword(environment.get("PGPASSWORD"));
        config.setMaximumPoolSize(4);
        return new HikariDataSource(config);
    }

    private static void migrate(HikariDataSource database) {
        Flyway flyway = Flyway.configure().dataSource(database).load();
        expect(2, flyway.migrate().migrationsExecuted);
        expect(0, flyway.migrate().migrationsExecuted);
        flyway.validate();
    }

    /** Starts Hibernate, which validates the tables against its classes. */
    private static SessionFactory start(HikariDataSource database) {
        return new Configuration()
                .addAnnotatedClass(Customer.class)
                .addAnnotatedClass(Purchase.class)
                .buildSessionFactory(new StandardServiceRegistryBuilder()
                        .applySetting("hibernate.connection.datasource", database)
                        .applySetting("hibernate.hbm2ddl.auto", "validate")
                        .applySetting("hibernate.jdbc.batch_size", 30)
                        .applySetting("hibernate.order_inserts", true)
                        .build());
    }

    private static void persistBatch(SessionFactory factory) {
        factory.inTransaction(session -> {
            for (int i = 0; i < 20; i++) {
                Customer customer = new Customer("customer " + i);
                for (int j = 0; j < 10; j++) {
                    customer.buy(new BigDecimal("1.25"));
                }
                session.persist(customer);
            }
        });
        factory.inSession(session -> {
            expect(
                    21L,
                    session.createQuery("select count(*) from Customer", Long.class)
                            .getSingleResult());
            expect(
                    new BigDecimal("250.00"),
                    session.createQuery("select sum(amount) from Purchase", BigDecimal.class)
                            .getSingleResult());
        });
    }

    private static void refuseStaleVersion(SessionFactory factory, Long id) {
        Customer stale = factory.fromSession(session -> session.find(Customer.class, id));
        factory.inTransaction(session -> session.find(Customer.class, id).credit = 20);
        stale.credit = 30;
        try {
            factory.inTransaction(session -> session.merge(stale));
            throw new AssertionError("the older version was written");
        } catch (OptimisticLockException expected) {
            expect(20, factory.fromSession(session -> session.find(Customer.class, id)).credit);
        }
    }

    private static void lockRow(SessionFactory factory, Long id) {
        factory.inTransaction(first -> {
            Customer locked = first.find(Customer.class, id, LockModeType.PESSIMISTIC_WRITE);
            try {
                factory.inTransaction(second ->
                        second.find(Customer.class, id, LockModeType.PESSIMISTIC_WRITE, Timeout.milliseconds(0)));
                throw new AssertionError("the row was locked twice");
            } catch (LockTimeoutException expected) {
                locked.credit++;
            }
        });
        expect(21, factory.fromSession(session -> session.find(Customer.class, id)).credit);
    }

    public static void main(String[] arguments) {
        try (HikariDataSource database = connect()) {
            migrate(database);
            try (SessionFactory factory = start(database)) {
                persistBatch(factory);
                refuseStaleVersion(factory, 1L);
                lockRow(factory, 1L);
            }
        }
    }
}
