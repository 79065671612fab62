package com.example.databasemode;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.state.ReplicatedMaps;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Gets its tables from the shipped script, through whichever migration tool is present, although all beans are lazy. */
@SpringBootApplication
public class DatabaseModeApplication {

    public static void main(String[] args) {
        SpringApplication.run(
                        DatabaseModeApplication.class,
                        "--omnipaxos.mode=database",
                        "--omnipaxos.database.initialize-schema=never",
                        "--spring.main.lazy-initialization=true")
                .getBean(ReplicatedMaps.class)
                .get("map")
                .put("key", "value");
    }

    /** Starts the node while the beans are being created. */
    @Bean
    @Lazy(false)
    InitializingBean seed(FencedLocks locks) {
        return () -> locks.tryLock("seed").orElseThrow().close();
    }
}
