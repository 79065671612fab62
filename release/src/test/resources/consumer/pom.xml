<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>com.example</groupId>
    <artifactId>consumer</artifactId>
    <version>1</version>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
    </properties>

    <repositories>
        <repository>
            <id>bundle</id>
            <url>${bundle.url}</url>
        </repository>
    </repositories>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.omnipaxos</groupId>
                <artifactId>omnipaxos-bom</artifactId>
                <version>${bundle.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>io.omnipaxos</groupId>
            <artifactId>omnipaxos-spring-boot-starter</artifactId>
        </dependency>
        <dependency>
            <groupId>io.omnipaxos</groupId>
            <artifactId>omnipaxos-spring-boot-starter-test</artifactId>
        </dependency>
        <dependency>
            <groupId>io.omnipaxos</groupId>
            <artifactId>omnipaxos-simulator</artifactId>
        </dependency>
        <dependency>
            <groupId>io.omnipaxos</groupId>
            <artifactId>omnipaxos-storage-contract</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>${compiler.version}</version>
            </plugin>
        </plugins>
    </build>
</project>
