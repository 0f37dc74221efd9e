<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.omnisql</groupId>
    <artifactId>omnisql</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>omnisql-e2e</artifactId>
  <name>OmniSQL :: End to end</name>
  <description>Promises on a real Kubernetes cluster, kept or broken as seen by psql, JDBC and the Kubernetes API.</description>

  <properties>
    <!-- The tests share one Kubernetes cluster. -->
    <forkCount>1</forkCount>
    <!-- They need a cluster and images: ./run-tests.sh e2e. -->
    <e2e.skip>true</e2e.skip>
    <!-- Tests with this tag are left out; none leaves nothing out. -->
    <e2e.excluded>long</e2e.excluded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers-k3s</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <failIfNoSpecifiedTests>true</failIfNoSpecifiedTests>
          <skipITs>${e2e.skip}</skipITs>
          <excludedGroups>${e2e.excluded}</excludedGroups>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
