package io.omnipaxos.internal.http.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageSignerTest {

    private static final RequestIdentity IDENTITY = new RequestIdentity(2, 1, "boot", 1, "", Lane.LOG, "");
    private static final byte[] BODY = {1, 2, 3};

    /** The ways from an old to a new secret, whichever way round the two are written at first. */
    @ParameterizedTest
    @CsvSource({
        "old,,      old,,      true",
        "old,,      new, old,  true",
        "old,,      old, new,  true",
        "old, new,  new, old,  true",
        "new, old,  new, old,  true",
        "new, old,  new,,      true",
        "old,,      new,,      false",
        "old, new,  else,,     false",
        "old, new,  else, new, true"
    })
    void nodesUnderstandEachOtherIfTheyHaveASecretInCommon(
            String present, String previous, String othersPresent, String othersPrevious, boolean understood) {
        MessageSigner one = MessageSigner.of(security(present, previous));
        MessageSigner other = MessageSigner.of(security(othersPresent, othersPrevious));

        assertThat(other.isRequestSigned(IDENTITY, BODY, one.signRequest(IDENTITY, BODY)))
                .isEqualTo(understood);
        assertThat(one.isRequestSigned(IDENTITY, BODY, other.signRequest(IDENTITY, BODY)))
                .isEqualTo(understood);
        assertThat(other.isAnswerSigned(IDENTITY, 200, "", "", BODY, one.signAnswer(IDENTITY, 200, "", "", BODY)))
                .isEqualTo(understood);
    }

    @Test
    void threadsThatShareASignerGetTheSignaturesOfANewOne() throws Exception {
        MessageSigner shared = new MessageSigner("new", "old");
        List<Callable<Boolean>> checks = new ArrayList<>();
        for (int length = 0; length < 4000; length++) {
            byte[] body = new byte[length];
            checks.add(() -> {
                String expected = new MessageSigner("new", "old").signRequest(IDENTITY, body);
                return shared.signRequest(IDENTITY, body).equals(expected)
                        && !shared.isRequestSigned(IDENTITY, BODY, expected)
                        && shared.isRequestSigned(IDENTITY, body, expected);
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try {
            for (Future<Boolean> check : threads.invokeAll(checks)) {
                assertThat(check.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void whereClientsReachANodeIsSigned() {
        MessageSigner signer = new MessageSigner("secret");
        RequestIdentity told = new RequestIdentity(2, 1, "boot", 1, "", Lane.LOG, "https://node-2");
        RequestIdentity altered = new RequestIdentity(2, 1, "boot", 1, "", Lane.LOG, "https://evil-2");

        String request = signer.signRequest(told, BODY);
        String answer = signer.signAnswer(IDENTITY, 200, "", "https://node-1", BODY);

        assertThat(signer.isRequestSigned(told, BODY, request)).isTrue();
        assertThat(signer.isRequestSigned(altered, BODY, request)).isFalse();
        assertThat(signer.isRequestSigned(IDENTITY, BODY, request)).isFalse();
        assertThat(signer.isAnswerSigned(IDENTITY, 200, "", "https://node-1", BODY, answer))
                .isTrue();
        assertThat(signer.isAnswerSigned(IDENTITY, 200, "", "https://evil-1", BODY, answer))
                .isFalse();
        assertThat(signer.isAnswerSigned(IDENTITY, 200, "", "", BODY, answer)).isFalse();
    }

    @Test
    void thePresentSecretSignsFirst() {
        String under = new MessageSigner("new").signRequest(IDENTITY, BODY);

        assertThat(new MessageSigner("new", "old").signRequest(IDENTITY, BODY)).startsWith(under + ",");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", ",", ",,,,", "zz", "00", "é", "00,00"})
    void whatIsNoSignatureIsRefused(String signature) {
        assertThat(new MessageSigner("new", "old").isRequestSigned(IDENTITY, BODY, signature))
                .isFalse();
    }

    @Test
    void moreSignaturesThanThereAreSecretsAreNotLookedAt() {
        String right = new MessageSigner("new").signRequest(IDENTITY, BODY);

        assertThat(new MessageSigner("new").isRequestSigned(IDENTITY, BODY, right + "," + right))
                .isTrue();
        assertThat(new MessageSigner("new").isRequestSigned(IDENTITY, BODY, right + "," + right + "," + right))
                .isFalse();
    }

    @Test
    void aPreviousSecretNeedsAPresentOne() {
        assertThatIllegalArgumentException().isThrownBy(() -> new PeerSecurity(null, "old", null));
        assertThatIllegalArgumentException().isThrownBy(() -> new PeerSecurity(" ", null, null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerSecurity.sharedSecret("x"))
                .withMessageContaining("less than 32 characters");
        assertThat(MessageSigner.of(PeerSecurity.NONE)).isNull();
        assertThat(new PeerSecurity("new secret".repeat(4), "old secret", null).toString())
                .doesNotContain(" secret");
    }

    private static PeerSecurity security(String present, String previous) {
        return new PeerSecurity(
                present == null ? null : present.repeat(32), previous == null ? null : previous.repeat(32), null);
    }
}
