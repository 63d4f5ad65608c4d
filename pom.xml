<?xml version="1.0" encoding="UTF-8"?>
<!-- The format of all Java here: `mvn spotless:apply` brings it about. What is built stands in bindings/java. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.kvorum</groupId>
  <artifactId>kvorum-format</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <java>
            <includes>
              <include>bindings/java/src/**/*.java</include>
              <include>bindings/java/benches/*.java</include>
              <include>bindings/examples/*.java</include>
              <include>lessons/**/*.java</include>
              <include>practice/**/*.java</include>
              <include>tests/cross/*.java</include>
              <include>tests/live/clients/*.java</include>
              <include>tests/project/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>2.103.0</version>
            </palantirJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
