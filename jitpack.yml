# Lets Maven and Gradle projects depend on a commit of a public copy, see docs/internals/releasing.md.
# The key "jdk" does not offer this version.
before_install:
  - sdk install java 25-open
  - sdk use java 25-open
install:
  - ./mvnw -B -Dmaven.test.skip -Prelease -pl :omnipaxos-bom,:omnipaxos-spring-boot-starter,:omnipaxos-spring-boot-starter-test -am install
