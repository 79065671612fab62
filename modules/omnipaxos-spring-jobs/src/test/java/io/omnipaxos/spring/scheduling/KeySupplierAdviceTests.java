package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("component")
class KeySupplierAdviceTests {

    @Test
    void aLazyAssociationLeadsToATransaction() {
        KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));
        KeyedCluster.Node node = keys.node();
        node.supplier = () -> {
            throw new LazyInitializationException();
        };

        keys.pass("10s");

        assertThat(node.summary().listingError()).contains("@Transactional(readOnly = true)");
    }

    /** Named like Hibernate's, which this module does not depend on. */
    @SuppressWarnings("serial")
    private static final class LazyInitializationException extends RuntimeException {}
}
