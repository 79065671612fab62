package com.example.quartz;

import io.omnipaxos.companions.Needs;
import java.util.concurrent.Semaphore;
import org.quartz.JobBuilder;
import org.quartz.JobDetail;
import org.quartz.JobExecutionContext;
import org.quartz.SimpleScheduleBuilder;
import org.quartz.Trigger;
import org.quartz.TriggerBuilder;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.quartz.QuartzJobBean;

@SpringBootApplication
@Needs("spring-boot-starter-quartz")
public class QuartzApplication {

    public static void main(String[] args) {
        SpringApplication.run(QuartzApplication.class, args);
    }

    static class Report extends QuartzJobBean {

        private static final Semaphore WRITTEN = new Semaphore(0);

        @Override
        protected void executeInternal(JobExecutionContext context) {
            WRITTEN.release();
        }
    }

    /** Whoever ends the application sooner leaves Quartz without the context from which it makes the job. */
    @Bean
    ApplicationRunner firstReport() {
        return arguments -> Report.WRITTEN.acquire();
    }

    @Bean
    JobDetail report() {
        return JobBuilder.newJob(Report.class)
                .withIdentity("report")
                .storeDurably()
                .build();
    }

    @Bean
    Trigger hourly(JobDetail report) {
        return TriggerBuilder.newTrigger()
                .forJob(report)
                .withSchedule(SimpleScheduleBuilder.repeatHourlyForever().withMisfireHandlingInstructionFireNow())
                .build();
    }
}
