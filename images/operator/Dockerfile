# The operator. The context is made by images/build.sh: runtime/ (a Java runtime of the modules that are needed) and app/.
# With FROM_SOURCE the context is the checkout, and the first stage runs that script. BUILDER may add a company's authorities or Maven settings.
ARG BUILDER=debian:trixie-slim
FROM $BUILDER AS context
ARG FROM_SOURCE=""
RUN [ -z "$FROM_SOURCE" ] || { apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless maven binutils; }
COPY . /context
RUN [ -z "$FROM_SOURCE" ] || { /context/scripts/fetch-maven.sh /opt/maven \
    && PATH=/opt/maven/bin:$PATH /context/images/build.sh --contexts /built operator && rm -r /context /opt/maven ~/.m2 && mv /built/operator /context; }

FROM debian:trixie-slim
RUN groupadd --gid 10001 omnisql \
    && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /tmp --shell /usr/sbin/nologin omnisql
COPY --from=context /context/runtime /opt/java
# Stops the build if the runtime needs another processor, or libraries that this system lacks.
RUN ["/opt/java/bin/java", "-XX:-UsePerfData", "-version"]
COPY --from=context /context/app /opt/omnisql-operator
# malloc keeps memory for each of its arenas, of which there are eight for each processor of the machine otherwise.
ENV JAVA_HOME=/opt/java \
    MALLOC_ARENA_MAX=2
USER 10001:10001
EXPOSE 8080
# All that the JVM may take fits into the memory limit of manifests/install.yaml, whatever the machine: MemoryLimitTest adds it up. The heap is a
# share of the limit, the rest stays as it is, so a larger limit is for more clusters. Netty counts its buffers as the JVM's direct memory.
ENTRYPOINT ["/opt/java/bin/java", "-XX:+UseSerialGC", "-XX:MaxRAMPercentage=30", "-XX:MaxMetaspaceSize=80m", "-XX:ReservedCodeCacheSize=32m", \
    "-XX:TieredStopAtLevel=1", "-XX:MaxDirectMemorySize=16m", "-Dio.netty.maxDirectMemory=0", "-Xss512k", "-XX:ActiveProcessorCount=2", \
    "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/omnisql-operator/quarkus-run.jar"]
