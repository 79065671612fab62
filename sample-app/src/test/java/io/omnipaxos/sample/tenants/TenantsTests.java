package io.omnipaxos.sample.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.delete;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.put;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.omnipaxos.sample.node.NodeApplication;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestRunOnce;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;

@SpringBootTest(classes = NodeApplication.class, properties = "sample.tenants=true")
@AutoConfigureTestLeadership
@ExtendWith(OutputCaptureExtension.class)
class TenantsTests {

    @Autowired
    private TestJobs jobs;

    private final MockMvc mvc;

    TenantsTests(WebApplicationContext context) {
        mvc = MockMvcBuilders.webAppContextSetup(context).build();
    }

    @Test
    void exportsAnAddedTenant(CapturedOutput output) throws Exception {
        save("oslo", "Europe/Oslo");

        jobs.run("export", "oslo", Instant.parse("2030-01-01T02:00:00Z")).assertSucceeded();

        assertThat(output).contains("Exporting the tenant oslo for 2030-01-01T02:00:00Z");
    }

    @Test
    void anOutageFailsOnlyTheTenantsOfItsRegionUntilItEnds(@Autowired Tenants tenants) throws Exception {
        Instant time = Instant.parse("2030-01-01T17:00:00Z");
        tenants.setOutage(true);

        assertThat(jobs.run("export", "sakura", time).outcome()).isEqualTo(Outcome.FAILED);
        jobs.run("export", "bergmann", time).assertSucceeded();

        mvc.perform(delete("/outage")).andExpect(status().isNoContent());
        jobs.run("export", "sakura", time).assertSucceeded();
    }

    @Test
    void unknownZoneFailsOnlyItsTenant() throws Exception {
        save("atlantis", "Ocean/Atlantis");

        assertThat(jobs.invalidKeys("export")).containsOnlyKeys("atlantis");
        assertThat(jobs.keys("export")).containsExactly("acme", "bergmann", "hanbit", "merlion", "sakura");
    }

    @Test
    void seedDoesNotBringBackARemovedTenant(@Autowired Tenants tenants, @Autowired TestRunOnce once) throws Exception {
        mvc.perform(delete("/tenants/acme")).andExpect(status().isNoContent());

        tenants.seed();
        assertThat(jobs.keys("export")).containsExactly("bergmann", "hanbit", "merlion", "sakura");

        once.forget("seed-tenants");
        tenants.seed();
        assertThat(jobs.keys("export")).contains("acme");
    }

    private void save(String id, String zone) throws Exception {
        mvc.perform(put("/tenants/{id}", id)
                        .contentType(MediaType.APPLICATION_JSON)
                        .content("{\"cron\": \"0 0 3 * * *\", \"zone\": \"" + zone + "\"}"))
                .andExpect(status().isNoContent());
    }
}
