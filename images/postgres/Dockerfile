# PostgreSQL beside a node: Debian's programs, started and stopped by our entrypoint as the node wants it.
# PgBouncer and postgres_exporter run in optional containers of the same pod.
FROM debian:trixie-slim
# Debian's packages with further extensions: see images/build.sh --package. PostgreSQL's own package contains those of contrib.
ARG PACKAGES=""
# Debian 13 has only version 17. The others come from PostgreSQL's own repository, whose key is in Debian's postgresql-common.
# The image has all versions up to this one, because pg_upgrade needs the old programs too. It needs 18.7 for tables of 17.12.
ARG PG_MAJOR=17
ENV PG_MAJOR=$PG_MAJOR
# Drivers send time zone names such as Asia/Calcutta at login, which are in tzdata-legacy.
# No cluster is made at installation. What compiles queries at run time (jit = off), and what nobody reads here, is taken away again.
RUN groupadd --gid 10001 omnisql \
    && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /tmp --shell /usr/sbin/nologin omnisql \
    && mkdir -p /etc/postgresql-common \
    && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
    && apt-get update \
    && if [ "$PG_MAJOR" != 17 ]; then \
        DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates postgresql-common \
        && /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y; fi \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        $(seq -f postgresql-%g 17 $PG_MAJOR) $(seq -f postgresql-%g-pgvector 17 $PG_MAJOR) \
        tzdata-legacy libnss-wrapper pgbouncer prometheus-postgres-exporter $PACKAGES \
    && if [ "$PG_MAJOR" != 17 ] && dpkg --compare-versions "$(dpkg-query -W -f '${Version}' postgresql-18)" lt 18.7; then \
        echo 'The repository has no PostgreSQL 18.7 or newer, so this image could not upgrade a cluster' >&2 && exit 1; fi \
    && rm -rf /usr/lib/postgresql/*/lib/llvmjit.so /usr/lib/postgresql/*/lib/bitcode /usr/lib/*/libLLVM* /usr/lib/*/libz3.so* \
        /usr/share/doc/* /usr/share/man/* /usr/share/locale/* /usr/share/postgresql/*/man /etc/ssl/private/* \
        /var/lib/apt/lists/* /var/cache/apt/* /var/log/apt /var/log/dpkg.log \
    && install -d -o 10001 -g 10001 -m 0700 /var/lib/omnisql /run/omnisql
COPY omnisql-* /usr/local/bin/
COPY import /usr/local/bin/import
# A checkout has the modes of its owner's umask.
RUN chmod 755 /usr/local/bin/omnisql-* && chmod -R a+rX /usr/local/bin/import
USER 10001:10001
ENTRYPOINT ["/usr/local/bin/omnisql-postgres"]
