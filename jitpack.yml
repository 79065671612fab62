# Lets Maven and Gradle projects depend on a commit of a public copy, see docs/internals/releasing.md.
jdk:
  - openjdk17
install:
  - ./mvnw -B -Dmaven.test.skip -Prelease -pl :omnipaxos-bom,:omnipaxos-spring-boot-starter,:omnipaxos-spring-boot-starter-test -am install
