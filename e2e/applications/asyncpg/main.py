"""Uses asyncpg as an asynchronous service does, and ends with an error at the first wrong result."""

import asyncio
from datetime import UTC, datetime

import asyncpg

SCHEMA = """
    CREATE TYPE level AS ENUM ('low', 'high');
    CREATE TABLE reading (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        sensor text NOT NULL,
        level level NOT NULL DEFAULT 'low',
        samples double precision[] NOT NULL DEFAULT '{}',
        at timestamptz NOT NULL DEFAULT now()
    );
"""


async def use_prepared_statement(pool):
    async with pool.acquire() as connection:
        statement = await connection.prepare("INSERT INTO reading (sensor, level, samples) VALUES ($1, $2, $3) RETURNING id, level, samples")
        assert [parameter.name for parameter in statement.get_parameters()] == ["text", "level", "float8[]"]
        for n in range(10):
            row = await statement.fetchrow("prepared", "high", [n, n + 0.5])
            assert (row["level"], row["samples"]) == ("high", [n, n + 0.5])
        levels = await connection.fetchval("SELECT array_agg(DISTINCT level) FROM reading WHERE level = ANY ($1::level[])", ["high"])
        assert levels == ["high"]


async def insert_many(pool):
    await pool.executemany("INSERT INTO reading (sensor) VALUES ($1)", [(f"many {n}",) for n in range(200)])
    assert await pool.fetchval("SELECT count(*) FROM reading WHERE sensor LIKE 'many%'") == 200


async def copy_records(pool):
    at = datetime(2026, 1, 1, 12, 30, tzinfo=UTC)
    records = [("copied", [float(n)], at) for n in range(1000)]
    assert await pool.copy_records_to_table("reading", records=records, columns=["sensor", "samples", "at"]) == "COPY 1000"
    rows = await pool.fetch("SELECT samples, at FROM reading WHERE sensor = 'copied' ORDER BY id")
    assert [("copied", row["samples"], row["at"]) for row in rows] == records


async def roll_back_to_savepoint(pool):
    async with pool.acquire() as connection, connection.transaction():
        await connection.execute("UPDATE reading SET sensor = 'outer' WHERE sensor = 'many 0'")
        try:
            async with connection.transaction():
                await connection.execute("UPDATE reading SET sensor = 'inner' WHERE sensor = 'many 1'")
                await connection.execute("INSERT INTO reading (sensor) VALUES (NULL)")
        except asyncpg.NotNullViolationError as error:
            assert error.column_name == "sensor"
        else:
            raise AssertionError("NULL was inserted")
        assert [row["sensor"] async for row in connection.cursor("SELECT sensor FROM reading WHERE sensor IN ('outer', 'inner')")] == ["outer"]
    assert await pool.fetchval("SELECT count(*) FROM reading WHERE sensor IN ('outer', 'inner')") == 1


async def listen(pool):
    messages = asyncio.Queue()
    async with pool.acquire() as listener:
        await listener.add_listener("readings", lambda _connection, _process, channel, payload: messages.put_nowait((channel, payload)))
        async with pool.acquire() as sender, sender.transaction():
            await sender.execute("SELECT pg_notify('readings', $1)", "in a transaction")
        await pool.execute("NOTIFY readings, 'alone'")
        received = [await asyncio.wait_for(messages.get(), 10) for _ in range(2)]
        assert received == [("readings", "in a transaction"), ("readings", "alone")]
        await listener.reset()


async def use_concurrently(pool):
    await pool.execute("CREATE TABLE counter (value int NOT NULL); INSERT INTO counter VALUES (0)")
    await asyncio.gather(*(pool.execute("UPDATE counter SET value = value + 1") for _ in range(50)))
    assert await pool.fetchval("SELECT value FROM counter") == 50


async def separate_tenants(pool):
    await pool.execute("""
        CREATE TABLE document (tenant text, title text);
        INSERT INTO document VALUES ('a', 'of a'), ('b', 'of b');
        ALTER TABLE document ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY own ON document USING (tenant = current_setting('app.tenant'));
    """)
    connection = await asyncpg.connect(server_settings={"app.tenant": "a"})
    await connection.execute("SELECT set_config('app.tenant', $1, false)", "b")
    assert await connection.fetchval("SELECT string_agg(title, ',') FROM document") == "of b"
    async with connection.transaction():
        assert await connection.fetchval("SELECT string_agg(title, ',') FROM document") == "of b"
    await connection.close()


async def main():
    # The pool takes the address, the role and the password from PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE.
    async with asyncpg.create_pool(min_size=2, max_size=8) as pool:
        await pool.execute(SCHEMA)
        for check in (use_prepared_statement, insert_many, copy_records, roll_back_to_savepoint, listen, use_concurrently, separate_tenants):
            print(check.__name__, flush=True)
            await check(pool)


asyncio.run(main())
