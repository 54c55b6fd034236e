<?xml version="1.0" encoding="UTF-8"?>
<!-- Trino as a library, and its in-memory tables for the benchmark. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>varpulis</groupId>
  <artifactId>trino</artifactId>
  <version>483</version>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.trino</groupId><artifactId>trino-root</artifactId><version>${project.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>io.trino</groupId><artifactId>trino-main</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.trino</groupId><artifactId>trino-memory</artifactId><version>${project.version}</version></dependency>
  </dependencies>
</project>
