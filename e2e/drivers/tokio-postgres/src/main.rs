//! A client of ../../judge.py, which describes its input and output.

use std::{env, io, time::Duration};
use tokio_postgres::{Client, Config, Error, NoTls, Transaction};

async fn connect() -> Result<Client, Error> {
    let variable = |name| env::var(name).expect(name);
    let (client, connection) = Config::new()
        .host(variable("PGHOST"))
        .port(variable("PGPORT").parse().expect("PGPORT"))
        .user(variable("PGUSER"))
        .password(variable("PGPASSWORD"))
        .dbname(variable("PGDATABASE"))
        .options(variable("PGOPTIONS"))
        .connect(NoTls)
        .await?;
    tokio::spawn(connection);
    Ok(client)
}

/// At the return the driver frees the statement, and discards the server's answer.
async fn insert(tx: &Transaction<'_>, attempt: i64, part: &str, column: &str) -> Result<i64, Error> {
    let sql = format!("INSERT INTO entry (attempt, part) VALUES ($1, $2) RETURNING {column}");
    let statement = tx.prepare(&sql).await?;
    let row = tx.query_one(&statement, &[&attempt, &part]).await?;
    if part == "last" {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    Ok(row.get(0))
}

/// The driver rolls back a transaction or savepoint that is dropped, and discards that answer too.
async fn transact(db: &mut Option<Client>, attempt: i64, column: &str, ending: &str) -> Result<String, Error> {
    let client = match db.take() {
        Some(client) if !client.is_closed() => client,
        _ => connect().await?,
    };
    let mut tx = db.insert(client).transaction().await?;
    insert(&tx, attempt, "first", column).await?;
    insert(&tx.savepoint("step").await?, attempt, "undone", column).await?;
    let value = insert(&tx, attempt, "last", column).await?;
    if ending == "rollback" {
        return Ok("rolled-back".into());
    }
    Ok(match tx.commit().await {
        Ok(()) => format!("committed {value}"),
        Err(error) => failure("commit-failed", attempt, &error),
    })
}

fn failure(outcome: &str, attempt: i64, error: &Error) -> String {
    eprintln!("{attempt} {error:?}");
    format!("{outcome} {}", error.code().map_or("", |state| state.code()))
}

// The connection has a thread of its own, so it goes on while this one waits for input.
#[tokio::main(worker_threads = 1)]
async fn main() {
    let mut db = None;
    for line in io::stdin().lines().map_while(Result::ok) {
        let [attempt, connection, column, ending] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("not four words: {line}");
        };
        let attempt = attempt.parse().expect("the number of the attempt");
        if connection == "new" {
            db = None;
        }
        let outcome = transact(&mut db, attempt, column, ending).await;
        println!("{}", outcome.unwrap_or_else(|error| failure("failed", attempt, &error)));
    }
}
