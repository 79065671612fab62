package io.omnipaxos.internal.integration.redis;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.storage.StorageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Another process that has the storage open, and writes to it at each line that it is told, until it is ended. Its answers
 * begin with {@link #ANSWER}; other lines are its log.
 */
final class RedisStorageHolder {

    static final String ANSWER = "> ";

    private RedisStorageHolder() {}

    public static void main(String[] arguments) throws IOException {
        LettuceConnectionFactory connections =
                new LettuceConnectionFactory("127.0.0.1", Integer.parseInt(arguments[0]));
        connections.afterPropertiesSet();
        connections.start();
        RedisStorage storage = RedisStorage.open(connections, RedisStorageFaultTests.SETTINGS);
        System.out.println(ANSWER + "opened");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (lines.readLine() != null) {
            try {
                storage.write(WriteBatch.bootCounter(storage.state().bootCounter() + 1));
                System.out.println(ANSWER + "written");
            } catch (StorageException refused) {
                System.out.println(ANSWER + refused.getMessage());
            }
        }
    }
}
