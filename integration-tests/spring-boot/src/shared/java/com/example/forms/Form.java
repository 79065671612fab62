package com.example.forms;

import java.util.List;
import java.util.stream.Stream;

/**
 * One way to declare a transaction, a schedule, an asynchronous method or a listener.
 *
 * @param source classes, of which {@code Work} and an optional {@code Setup} become beans. {@code METHOD} stands for the method
 *     with the guard's annotation, and {@code GUARD} for that annotation alone
 */
record Form(Kind kind, String source) {

    static final List<String> PROPERTIES = List.of(
            "app.number=700",
            "app.manager=orders",
            "app.cron=0 0 3 29 2 *",
            "app.zone=Asia/Tokyo",
            "app.pool=other",
            "app.queue=invoices");

    enum Kind {
        TRANSACTION,
        SCHEDULE,
        ASYNC,
        EVENT,
        MESSAGE
    }

    static List<Form> all() {
        return Stream.of(
                        of(Kind.TRANSACTION, TRANSACTIONS),
                        of(Kind.SCHEDULE, SCHEDULES),
                        of(Kind.ASYNC, ASYNC),
                        of(Kind.EVENT, EVENTS),
                        of(Kind.MESSAGE, MESSAGES))
                .flatMap(forms -> forms)
                .toList();
    }

    /** An indented line continues its form. A form without a class consists of the annotations of the method. */
    private static Stream<Form> of(Kind kind, String lines) {
        return lines.replaceAll("\n +", " ")
                .lines()
                .map(line -> new Form(kind, line.contains("class Work") ? line : "class Work { " + line + " METHOD }"));
    }

    @Override
    public String toString() {
        return source;
    }

    private static final String TRANSACTIONS = """
            @Transactional
            @Transactional("orders")
            @Transactional(transactionManager = "${app.manager}")
            @Transactional(transactionManager = "#{'ord' + 'ers'}")
            @Transactional(transactionManager = "${app.absent:}")
            @Transactional(label = {"batch", "${app.manager}", "#{1 + 1}"})
            @Transactional(propagation = Propagation.REQUIRES_NEW)
            @Transactional(propagation = Propagation.NESTED)
            @Transactional(propagation = Propagation.MANDATORY)
            @Transactional(propagation = Propagation.SUPPORTS)
            @Transactional(propagation = Propagation.NOT_SUPPORTED)
            @Transactional(propagation = Propagation.NEVER)
            @Transactional(isolation = Isolation.READ_UNCOMMITTED)
            @Transactional(isolation = Isolation.READ_COMMITTED)
            @Transactional(isolation = Isolation.REPEATABLE_READ)
            @Transactional(isolation = Isolation.SERIALIZABLE)
            @Transactional(timeout = 700)
            @Transactional(timeoutString = "700")
            @Transactional(timeoutString = "${app.number}")
            @Transactional(timeoutString = "${app.absent:}")
            @Transactional(timeoutString = "#{${app.number} * 2}")
            @Transactional(readOnly = true)
            @Transactional(rollbackFor = IOException.class)
            @Transactional(rollbackForClassName = "IOException")
            @Transactional(noRollbackFor = {IllegalStateException.class, IOException.class})
            @Transactional(noRollbackForClassName = "IllegalState")
            @Transactional(noRollbackFor = Exception.class, rollbackFor = IOException.class)
            @jakarta.transaction.Transactional
            @jakarta.transaction.Transactional(TxType.REQUIRES_NEW)
            @jakarta.transaction.Transactional(TxType.MANDATORY)
            @jakarta.transaction.Transactional(TxType.SUPPORTS)
            @jakarta.transaction.Transactional(TxType.NOT_SUPPORTED)
            @jakarta.transaction.Transactional(TxType.NEVER)
            @jakarta.transaction.Transactional(rollbackOn = IOException.class, dontRollbackOn = IllegalStateException.class)
            @jakarta.transaction.Transactional class Work { METHOD }
            @Transactional(timeoutString = "${app.number}") class Work { METHOD }
            @Transactional(readOnly = true) class Work { @Transactional METHOD }
            @Transactional class Work { @jakarta.transaction.Transactional(TxType.NOT_SUPPORTED) METHOD }
            @Transactional(propagation = Propagation.SUPPORTS) class Work { @jakarta.transaction.Transactional METHOD }
            @Qualifier("orders") class Work { @Transactional METHOD }
            @Qualifier("unrelated") class Work { @Transactional METHOD }
            @Lazy class Work { @Transactional(value = "orders", timeoutString = "${app.number}") METHOD }
            @Transactional("orders") class Base {} class Work extends Base { METHOD }
            class Base { METHOD } @Transactional class Work extends Base {}
            interface Api { @Transactional("orders") void run() throws Exception; } class Work implements Api { METHOD }
            @Retention(RUNTIME) @Transactional("orders") @interface Ordering {
                @AliasFor(annotation = Transactional.class) String timeoutString(); }
                class Work { @Ordering(timeoutString = "${app.number}") METHOD }
            @EnableTransactionManagement(rollbackOn = RollbackOn.ALL_EXCEPTIONS) class Setup {}
                class Work { @Transactional METHOD }
            @EnableTransactionManagement(rollbackOn = RollbackOn.ALL_EXCEPTIONS) class Setup {}
                class Work { @Transactional(noRollbackFor = IOException.class) METHOD }
            @EnableTransactionManagement class Setup { @Bean TransactionManagementConfigurer configurer(
                @Qualifier("orders") TransactionManager orders) { return () -> orders; } }
                class Work { @Transactional METHOD }
            @ImportResource("annotation-driven.xml") class Setup {} class Work { @Transactional METHOD }
            @ImportResource("advice.xml") class Setup {} class Work { METHOD }
            @EnableTransactionManagement class Setup { @Bean @Role(2) Advisor byName() {
                var names = new NameMatchTransactionAttributeSource();
                names.addTransactionalMethod("run", new RuleBasedTransactionAttribute(
                0, List.of(new NoRollbackRuleAttribute(IllegalStateException.class))));
                var advisor = new TransactionAttributeSourceAdvisor(new TransactionInterceptor(orders, names));
                advisor.setClassFilter(Work.class::equals);
                return advisor; } @Autowired @Qualifier("orders") TransactionManager orders; }
                class Work { METHOD }
            """;

    private static final String SCHEDULES = """
            @Scheduled(cron = "0 0 3 29 2 *")
            @Scheduled(cron = "@yearly")
            @Scheduled(cron = "0 0 3 L FEB ?")
            @Scheduled(cron = "0 0 3 ? 2 MON#2")
            @Scheduled(cron = "${app.cron}", zone = "${app.zone}")
            @Scheduled(cron = "#{'${app.cron}'}", zone = "#{'GMT+' + 5}")
            @Scheduled(cron = "${app.cron}", zone = "PST")
            @Scheduled(cron = "${app.cron}", zone = "${app.absent:}")
            @Scheduled(cron = "-")
            @Scheduled(cron = "${app.absent:-}")
            @Scheduled(cron = "${app.absent:}", fixedRate = 7_200_000, initialDelay = 3_600_000)
            @Scheduled(fixedRate = 2, initialDelay = 1, timeUnit = TimeUnit.HOURS)
            @Scheduled(fixedDelay = 2, initialDelay = 1, timeUnit = TimeUnit.DAYS)
            @Scheduled(fixedRateString = "${app.number}", initialDelayString = "${app.number}", timeUnit = TimeUnit.MINUTES)
            @Scheduled(fixedRateString = "PT2H", initialDelayString = "PT1H")
            @Scheduled(fixedDelayString = "2h", initialDelayString = "1h")
            @Scheduled(fixedDelayString = "#{2 * 3600000}", initialDelayString = "#{3600000}")
            @Scheduled(initialDelay = 3_600_000)
            @Scheduled(fixedRateString = "${app.absent:}", initialDelayString = "1h")
            @Scheduled(cron = "${app.cron}", scheduler = "other")
            @Scheduled(cron = "${app.cron}", scheduler = "${app.pool}")
            @Scheduled(cron = "${app.cron}") @Scheduled(cron = "@yearly", zone = "${app.zone}")
            @Schedules({@Scheduled(cron = "-"), @Scheduled(cron = "${app.cron}")})
            @Scheduled(cron = "${app.cron}") @Async("other")
            @Retention(RUNTIME) @Scheduled(cron = "${app.cron}") @interface LeapDay {
                @AliasFor(annotation = Scheduled.class) String zone(); }
                class Work { @LeapDay(zone = "${app.zone}") METHOD }
            class Base { @Scheduled(cron = "${app.cron}") METHOD } class Work extends Base {}
            class Base { @Scheduled(cron = "${app.cron}") public void run() throws Exception {} }
                class Work extends Base { METHOD }
            """;

    private static final String ASYNC = """
            @Async
            @Async("other")
            @Async("${app.pool}")
            @Async("#{'oth' + 'er'}")
            @Async("other") class Work { METHOD }
            @Async("other") class Work { @Async METHOD }
            @Async class Base {} class Work extends Base { METHOD }
            interface Api { @Async void run() throws Exception; } class Work implements Api { METHOD }
            @Retention(RUNTIME) @Async("other") @interface Background {} class Work { @Background METHOD }
            @Retention(RUNTIME) @interface Background {} @EnableAsync(annotation = Background.class) class Setup {}
                class Work { @Background METHOD }
            """;

    private static final String EVENTS = """
            @EventListener(String.class)
            @EventListener(classes = {String.class, Integer.class})
            @EventListener(classes = String.class, condition = "event.payload == 'committed'")
            @EventListener(classes = String.class, id = "orders") @Order(1)
            @EventListener(classes = String.class, defaultExecution = false)
            @TransactionalEventListener(String.class)
            @TransactionalEventListener(classes = String.class, phase = TransactionPhase.BEFORE_COMMIT)
            @TransactionalEventListener(classes = String.class, phase = TransactionPhase.AFTER_ROLLBACK)
            @TransactionalEventListener(classes = String.class, phase = TransactionPhase.AFTER_COMPLETION)
            @TransactionalEventListener(classes = Integer.class, fallbackExecution = true)
            @TransactionalEventListener(String.class)
                @Transactional(propagation = Propagation.REQUIRES_NEW, timeoutString = "${app.number}")
            class Work { @EventListener(condition = "#number > 0") GUARD public void on(Integer number) { Probe.note(number); } }
            class Work { @EventListener GUARD public void on(PayloadApplicationEvent<Integer> event) { Probe.note("number"); } }
            class Work { @EventListener GUARD public Long on(Integer number) { return 2L; }
                @EventListener public void on(Long result) { Probe.note(result); } }
            interface Api { @EventListener(String.class) void run() throws Exception; } class Work implements Api { METHOD }
            @Retention(RUNTIME) @EventListener @interface On { @AliasFor(annotation = EventListener.class) Class<?>[] classes(); }
                class Work { @On(classes = Integer.class) METHOD }
            """;

    private static final String MESSAGES = """
            @KafkaListener(topics = "${app.queue}", groupId = "#{'billing'}", concurrency = "${app.number}")
            @KafkaListener(topics = "first") @KafkaListener(topics = "#{'second,third'.split(',')}")
            @KafkaListener(topics = "first") class Work { @KafkaHandler GUARD public void on(String message) {} }
            @KafkaListener(topics = "first") class Work { @KafkaHandler(isDefault = true) GUARD public void on(Object message) {} }
            @Retention(RUNTIME) @KafkaListener(topics = "${app.queue}") @interface Invoices {} class Work { @Invoices METHOD }
            @RabbitListener(queues = "${app.queue}", concurrency = "${app.number}")
            @RabbitListener(queues = "first") @RabbitListener(queues = "#{'second'}")
            @RabbitListener(queues = "first") class Work { @RabbitHandler GUARD public void on(String message) {} }
            interface Api { @RabbitHandler void on(String message); }
                @RabbitListener(queues = "first") class Work implements Api { GUARD public void on(String message) {} }
            @Retention(RUNTIME) @RabbitListener(queues = "${app.queue}") @interface Invoices {} class Work { @Invoices METHOD }
            @JmsListener(destination = "${app.queue}", selector = "#{'urgent'}", concurrency = "${app.number}")
            @JmsListener(destination = "first") @JmsListener(destination = "second")
            @Retention(RUNTIME) @JmsListener(destination = "${app.queue}") @interface Invoices {} class Work { @Invoices METHOD }
            """;
}
