package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A test gets the bean that it puts in the place of a leader-only one, as it is. */
@SpringJUnitConfig
class ReplacedBeanTests {

    @MockitoBean
    private Settlement settlement;

    @TestBean
    private Billing billing;

    static Billing billing() {
        return new Billing() {
            @Override
            String bill() {
                return "by the test";
            }
        };
    }

    @Test
    void isUsed(@Autowired Office office) {
        given(settlement.settle()).willReturn("by the mock");

        assertThat(office.settlement().settle()).isEqualTo("by the mock");
        assertThat(office.billing().bill()).isEqualTo("by the test");
    }

    static class Settlement {
        @LeaderOnly
        String settle() {
            return "settled";
        }
    }

    static class Billing {
        @LeaderOnly
        String bill() {
            return "billed";
        }
    }

    record Office(Settlement settlement, Billing billing) {}

    @Configuration(proxyBeanMethods = false)
    @Import({GuardConfiguration.class, Settlement.class, Billing.class, Office.class})
    static class Application {
        @Bean
        Leadership leadership() {
            return new FakeLeadership().follow(2);
        }
    }
}
