<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.omnipaxos</groupId>
        <artifactId>on-spring-boot</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>on-spring-boot-4.2</artifactId>

    <description>The version that the starter is compiled against</description>

    <properties>
        <spring-boot.version>4.2.1</spring-boot.version>
        <it.test>*IT,!AnnotationFormsIT</it.test>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-opentelemetry</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- For OtlpReceiver. Earlier versions of Micrometer bring it. -->
        <dependency>
            <groupId>io.opentelemetry.proto</groupId>
            <artifactId>opentelemetry-proto</artifactId>
            <version>1.10.0-alpha</version>
            <scope>test</scope>
        </dependency>
        <!-- For EarlierReadsIT. -->
        <dependency>
            <groupId>com.h2database</groupId>
            <artifactId>h2</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
