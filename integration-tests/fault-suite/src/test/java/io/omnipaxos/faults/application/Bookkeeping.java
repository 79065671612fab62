package io.omnipaxos.faults.application;

import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.internal.service.job.JobService;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** The beans that all work needs. */
@Configuration(proxyBeanMethods = false)
public class Bookkeeping {

    @Bean
    Ledger ledger(JdbcTemplate jdbc, Recorder recorder) {
        return new Ledger(jdbc, recorder);
    }

    @Bean
    OutcomeSampler outcomeSampler(
            @Value("${" + Job.Selection.PROPERTY + "}") Job.Selection selection, JobService records, Ledger ledger) {
        return new OutcomeSampler(selection.jobs(), records, ledger);
    }
}
