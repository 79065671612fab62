package com.example.optional;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Exits once each of its methods has run. */
@EnableAutoConfiguration
@EnableScheduling
public class ReactorApplication {

    private static final CountDownLatch TASK = new CountDownLatch(1);
    private static final CountDownLatch JOB = new CountDownLatch(1);

    public static void main(String[] arguments) throws InterruptedException {
        ConfigurableApplicationContext context = SpringApplication.run(ReactorApplication.class, arguments);
        TASK.await();
        JOB.await();
        context.close();
    }

    @WhileLeader
    public Mono<Void> task() {
        return Mono.fromRunnable(TASK::countDown).then(Mono.never());
    }

    @LeaderOnly
    @Exclusive
    @Scheduled(fixedRate = 100)
    public Mono<Void> job() {
        return Mono.fromRunnable(JOB::countDown);
    }
}
