<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.omnisql</groupId>
    <artifactId>omnisql</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>omnisql-console</artifactId>
  <name>OmniSQL :: Console</name>
  <description>The pages of the web console, which every node serves.</description>

  <!-- The build needs no Node.js: esbuild and the libraries come from Maven Central. package.json repeats their versions for the checks. -->
  <properties>
    <esbuild.version>0.25.10</esbuild.version>
    <esbuild.platform>linux-x64</esbuild.platform>
    <antrun-plugin.version>3.2.0</antrun-plugin.version>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/libraries</outputDirectory>
              <prependGroupId>true</prependGroupId>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem><groupId>org.mvnpm.at.esbuild</groupId><artifactId>${esbuild.platform}</artifactId><version>${esbuild.version}</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>10.28.0</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>autocomplete</artifactId><version>6.20.1</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>commands</artifactId><version>6.10.3</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>lang-sql</artifactId><version>6.8.0</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>language</artifactId><version>6.12.3</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>state</artifactId><version>6.6.0</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.codemirror</groupId><artifactId>view</artifactId><version>6.41.0</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.lezer</groupId><artifactId>common</artifactId><version>1.5.1</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.lezer</groupId><artifactId>highlight</artifactId><version>1.2.3</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.lezer</groupId><artifactId>lr</artifactId><version>1.4.8</version></artifactItem>
                <artifactItem><groupId>org.mvnpm.at.marijn</groupId><artifactId>find-cluster-break</artifactId><version>1.0.2</version></artifactItem>
                <artifactItem><groupId>org.mvnpm</groupId><artifactId>crelt</artifactId><version>1.0.6</version></artifactItem>
                <artifactItem><groupId>org.mvnpm</groupId><artifactId>style-mod</artifactId><version>4.1.3</version></artifactItem>
                <artifactItem><groupId>org.mvnpm</groupId><artifactId>w3c-keyname</artifactId><version>2.2.8</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>bundle</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="${project.basedir}/bundle.xml">
                  <property name="libraries" value="${project.build.directory}/libraries"/>
                  <property name="work" value="${project.build.directory}/bundle"/>
                  <property name="pages" value="${project.build.outputDirectory}/io/omnisql/console"/>
                  <property name="platform" value="${esbuild.platform}"/>
                </ant>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>arm64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <esbuild.platform>linux-arm64</esbuild.platform>
      </properties>
    </profile>
  </profiles>
</project>
