package io.omnipaxos.companions;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.mapper.OwnMapperApplication;
import org.junit.jupiter.api.Test;

/** One application for the default build; {@link DataCompanionTests} and {@link WebCompanionTests} have the others. */
class CompanionTests {

    @Test
    void isTheSameWithTheStarter() throws Exception {
        assertThat(Comparison.differences(OwnMapperApplication.class, Comparison.STARTER))
                .isEmpty();
    }
}
