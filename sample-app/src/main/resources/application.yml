spring:
  application:
    name: sample
  mvc:
    # Every fault is answered as a problem (RFC 9457).
    problemdetails:
      enabled: true
    # The body of a PUT is a value, even where a client calls it a form.
    formcontent:
      filter:
        enabled: false
  servlet:
    # Nor is it made of parts, even where a client says so.
    multipart:
      enabled: false
  jackson:
    factory:
      constraints:
        read:
          # Nobody sends as much as a heap holds in one document.
          max-document-length: 1000000
  data:
    redis:
      # Redis is used only where a host or url is set. Work that waits for it must end within a drain of leadership.
      timeout: 2s

server:
  # The sample has no login: it listens on the loopback interface only.
  address: 127.0.0.1
  tomcat:
    # A thread waits no longer for the next bytes of a request.
    connection-timeout: 5s

logging:
  level:
    # What is no HTTP is answered; it is nothing to log with a stack trace.
    org.apache.coyote.http11.Http11Processor: warn

management:
  health:
    redis:
      # Leadership does not depend on it.
      enabled: false
  endpoints:
    web:
      exposure:
        include: omnipaxos,health,metrics
  endpoint:
    health:
      show-details: always

sample:
  settlement:
    interval: 1s

# No omnipaxos property here: without any, the demo starts.
