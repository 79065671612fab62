<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <encoder><pattern>%d{HH:mm:ss} %level %logger{0} %message%n%nopex</pattern></encoder>
    </appender>
    <root level="ERROR"><appender-ref ref="console"/></root>
</configuration>
