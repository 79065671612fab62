<!-- Nothing is logged: it would slow the tests down, and they make failures on purpose. -->
<configuration>
    <root level="OFF"/>
</configuration>
