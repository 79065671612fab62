package com.example.optional;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Exits once each of its methods has run. */
@EnableAutoConfiguration
@EnableScheduling
public class BlockingApplication {

    private static final CountDownLatch TASK = new CountDownLatch(1);
    private static final CountDownLatch JOB = new CountDownLatch(1);
    private static final CountDownLatch CALLBACK = new CountDownLatch(1);

    public static void main(String[] arguments) throws InterruptedException {
        ConfigurableApplicationContext context = SpringApplication.run(BlockingApplication.class, arguments);
        CALLBACK.await();
        TASK.await();
        JOB.await();
        context.close();
    }

    @OnLeaderElected
    public void elected() {
        CALLBACK.countDown();
    }

    @WhileLeader
    public void task() throws InterruptedException {
        TASK.countDown();
        new CountDownLatch(1).await();
    }

    @LeaderOnly
    @Exclusive
    @Scheduled(fixedRate = 100)
    public void job() {
        JOB.countDown();
    }
}
