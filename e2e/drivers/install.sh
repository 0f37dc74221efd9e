#!/usr/bin/env bash
# Gets the drivers and compiles their clients, in a copy of this folder.
set -euo pipefail

php -m | grep -x pdo_pgsql >/dev/null || { echo "PHP with PDO for PostgreSQL is missing (Debian: php-cli, php-pgsql)" && exit 1; }
(cd tokio-postgres && cargo build -q --locked)
(cd node-postgres && npm ci --no-audit --no-fund)
(cd pgx && go vet . && go build -o check .)
(cd psycopg && python3 -m venv python && python/bin/pip install -q --disable-pip-version-check -r requirements.txt)
mvn -B -q dependency:3.11.0:copy "-Dartifact=org.postgresql:postgresql:42.7.15" "-DoutputDirectory=$PWD/pgjdbc"
"$JAVA_HOME/bin/javac" -Xlint:all -Werror pgjdbc/Main.java
