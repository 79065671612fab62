package io.omnipaxos.benchmarks.startup;

import java.lang.management.ManagementFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;

/**
 * Prints the processor time and loaded classes of an empty web application when it is ready, and then its heap.
 *
 * <p>Run it with two class paths of jars: {@code spring-boot-starter-web} alone, and with the starter. The class path of
 * this module has further libraries and does not serve for that. Alternate between the two, with {@code --server.port=0}
 * and an empty working directory each time. The published figures are medians of five runs with Spring Boot 4.2.1.
 *
 * <p>Processor time covers the whole process and varies by two seconds between runs. The JIT compiler accounts for over
 * half of the starter's share, which {@code -XX:TieredStopAtLevel=1} mostly avoids. The rest is spread evenly over
 * property binding, beans, class loading and the start of the node.
 */
@SpringBootApplication
public class EmptyApplication {

    public static void main(String[] arguments) throws InterruptedException {
        SpringApplication application = new SpringApplication(EmptyApplication.class);
        application.addListeners((ApplicationReadyEvent ready) -> print("ready"));
        application.run(arguments);
        Thread.sleep(4000);
        print("later");
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        System.out.println(heap + " bytes");
        Runtime.getRuntime().halt(0);
    }

    private static void print(String when) {
        var system = (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        System.out.println(when + ": " + system.getProcessCpuTime() / 1_000_000 + " ms, "
                + ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount() + " classes, "
                + ManagementFactory.getThreadMXBean().getThreadCount() + " threads, main thread "
                + ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000 + " ms");
    }
}
