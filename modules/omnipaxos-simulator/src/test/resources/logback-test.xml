<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
        </encoder>
    </appender>
    <!-- Thousands of torn writes, each worth a warning, are the daily bread of the tests. -->
    <logger name="io.omnipaxos.storage.file" level="ERROR"/>
    <root level="WARN">
        <appender-ref ref="console"/>
    </root>
</configuration>
