# One node of OmniSQL. The context is made by images/build.sh: runtime/ (a Java runtime of the modules that are needed), app/, native/ and training/.
# With FROM_SOURCE the context is the checkout, and the first stage runs that script. BUILDER may add a company's authorities or Maven settings.
ARG BUILDER=debian:trixie-slim
FROM $BUILDER AS context
ARG FROM_SOURCE=""
RUN [ -z "$FROM_SOURCE" ] || { apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless maven binutils xz-utils; }
COPY . /context
RUN [ -z "$FROM_SOURCE" ] || { /context/scripts/fetch-maven.sh /opt/maven \
    && PATH=/opt/maven/bin:$PATH /context/images/build.sh --contexts /built node && rm -r /context /opt/maven ~/.m2 && mv /built/node /context; }

FROM debian:trixie-slim AS base
RUN groupadd --gid 10001 omnisql \
    && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /tmp --shell /usr/sbin/nologin omnisql \
    && install -d -o 10001 -g 10001 -m 0700 /var/lib/omnisql /run/omnisql
# The authorities are for the stores of backups.
# psql for `kubectl exec POD -- psql`. Of its package only the program is taken: the package would bring Perl.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates libpq5 libreadline8t64 \
    && cd /tmp \
    && apt-get -o APT::Sandbox::User=root download postgresql-client-17 \
    && dpkg-deb --fsys-tarfile postgresql-client-17_*.deb | tar -x -C / ./usr/lib/postgresql/17/bin/psql \
    && rm -rf /tmp/*.deb /usr/share/doc/* /usr/share/man/* /usr/share/locale/* /var/lib/apt/lists/* /var/cache/apt/* /var/log/apt /var/log/dpkg.log
COPY --from=context /context/psql /context/omnisql-router /usr/local/bin/
COPY --from=context /context/runtime /opt/java
COPY --from=context /context/native /usr/java/packages/lib
COPY --from=context /context/app /opt/omnisql
ENV JAVA_HOME=/opt/java \
    LANG=C.UTF-8 \
    OMNISQL_NODE_DATA_FOLDER=/var/lib/omnisql/data \
    OMNISQL_SQL_PORT=5432 \
    OMNISQL_HTTP_PORT=8080 \
    OMNISQL_ADMIN_PORT=9000 \
    OMNISQL_PEER_PORT=7000 \
    OMNISQL_POSTGRES_MODE=external \
    OMNISQL_POSTGRES_SOCKET_FOLDER=/run/omnisql/socket \
    OMNISQL_POSTGRES_CONTROL_FOLDER=/run/omnisql/control
USER 10001:10001

FROM base AS training
COPY --from=context /context/training /opt/training
RUN /opt/training/train

FROM base
COPY --from=training /tmp/node.aot /opt/omnisql/node.aot
EXPOSE 5432 8080 7000 9000
# The heap is a share of the container's memory limit; JDK_JAVA_OPTIONS adds to these options and overrides them.
ENTRYPOINT ["/opt/java/bin/java", "@/opt/omnisql/jvm.options", "-XX:InitialRAMPercentage=10", "-XX:MaxRAMPercentage=50", \
    "-XX:AOTCache=/opt/omnisql/node.aot", "-jar", "/opt/omnisql/quarkus-run.jar"]
