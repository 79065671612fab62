<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>bundle</id>
    <formats>
        <format>zip</format>
    </formats>
    <includeBaseDirectory>false</includeBaseDirectory>
    <fileSets>
        <fileSet>
            <directory>${project.basedir}/../target/staging</directory>
            <outputDirectory/>
            <includes>
                <!-- Leaves out maven-metadata.xml, which the receiving repository maintains. -->
                <include>io/omnipaxos/*/${project.version}/*</include>
            </includes>
            <excludes>
                <exclude>**/*-tests.jar*</exclude>
            </excludes>
        </fileSet>
    </fileSets>
</assembly>
