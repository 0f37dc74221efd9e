<?xml version="1.0" encoding="UTF-8"?>
<!-- Bundles src/main/ts into console.js and console.css. pom.xml calls it, and sets libraries, work, pages and platform. -->
<project name="console" default="bundle">
  <!-- Unpacks the jars of one Maven group as npm would install them. -->
  <macrodef name="install">
    <attribute name="group"/>
    <attribute name="scope" default="."/>
    <sequential>
      <unzip dest="${work}/node_modules/@{scope}">
        <fileset dir="${libraries}" includes="@{group}.*.jar" excludes="@{group}.at.*"/>
        <!-- Newer jars of mvnpm have the scope in their paths, as at/SCOPE/. -->
        <regexpmapper from="^META-INF/resources/[^/]+/(?:at/[^/]+/)?([^/]+)/[^/]+/(.+)$" to="\1/\2"/>
      </unzip>
    </sequential>
  </macrodef>

  <target name="bundle">
    <delete dir="${work}"/>
    <install group="org.webjars.npm"/>
    <install group="org.mvnpm"/>
    <install group="org.mvnpm.at.codemirror" scope="@codemirror"/>
    <install group="org.mvnpm.at.lezer" scope="@lezer"/>
    <install group="org.mvnpm.at.marijn" scope="@marijn"/>
    <install group="org.mvnpm.at.esbuild" scope="@esbuild"/>

    <!-- Here the sources find these libraries before those that npm has installed for the checks. -->
    <copy todir="${work}/src">
      <fileset dir="src/main/ts"/>
    </copy>
    <property name="esbuild" location="${work}/node_modules/@esbuild/${platform}/bin/esbuild"/>
    <chmod file="${esbuild}" perm="u+x"/>
    <exec executable="${esbuild}" dir="${work}" failonerror="true">
      <arg value="console=src/main.tsx"/>
      <arg value="--outdir=${pages}"/>
      <arg value="--metafile=inputs.json"/>
      <arg line="--bundle --minify --format=esm --target=es2022 --jsx=automatic --jsx-import-source=preact --log-level=warning"/>
    </exec>
    <fail message="The bundle has a library from console/node_modules, which other machines lack. Add it to console/pom.xml.">
      <condition>
        <resourcecontains resource="${work}/inputs.json" substring="../../node_modules/"/>
      </condition>
    </fail>

    <concat destfile="${pages}/licenses.txt" fixlastline="true">
      <sort>
        <fileset dir="${work}/node_modules" includes="**/LICENSE"/>
      </sort>
    </concat>
  </target>
</project>
