package io.omnipaxos.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.protocol.Batch;
import io.omnipaxos.http.protocol.Frame;
import io.omnipaxos.http.protocol.Lane;
import io.omnipaxos.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConversationTest {

    private static final URI ADDRESS = URI.create("http://two.example");
    private static final Duration LONG = Duration.ofDays(1);
    private static final Duration SOME_TIME = Duration.ofMillis(5);
    private static final int MUCH = 1 << 20;

    private final Said said = new Said();
    private final Scripted line = new Scripted();

    @Test
    void whatGathersWhileAnAnswerTakesItsTimeFollowsAtOnce() throws Exception {
        said.waiting.add(List.of(entry(2)));
        said.waiting.add(List.of(entry(3), entry(4)));
        line.script(line::nothing, line::nothing, () -> line.answer(3), () -> line.answer(1), () -> line.answer(2));

        assertThat(conversation(LONG, MUCH).hold(List.of(entry(1)), said)).isEmpty();

        assertThat(line.sent).containsExactly(List.of(entry(1)), List.of(entry(2)), List.of(entry(3), entry(4)));
        assertThat(said.answered).containsExactly(2, 1, 1);
    }

    @Test
    void whoIsAnsweredSoonSendsNothingMore() throws Exception {
        said.waiting.add(List.of(entry(2)));
        line.script(() -> line.answer(1));

        assertThat(conversation(LONG, MUCH).hold(List.of(entry(1)), said)).isEmpty();

        assertThat(line.sent).containsExactly(List.of(entry(1)));
        assertThat(said.waiting).hasSize(1);
    }

    @Test
    void noMoreThanSomeAreOpen() throws Exception {
        int requests = 3 * Conversation.MOST_OPEN;
        List<Step> script = new ArrayList<>();
        for (int index = 2; index <= requests; index++) {
            said.waiting.add(List.of(entry(index)));
            script.add(line::nothing);
        }
        for (int counter = 1; counter <= requests; counter++) {
            int next = counter;
            script.add(() -> line.answer(next));
        }
        line.script(script);

        conversation(LONG, MUCH).hold(List.of(entry(1)), said);

        assertThat(line.mostOpen).isEqualTo(Conversation.MOST_OPEN);
    }

    @Test
    void nothingFollowsWhereThatIsNotWanted() throws Exception {
        said.waiting.add(List.of(entry(2)));
        line.script(line::nothing, line::nothing, () -> line.answer(1));

        conversation(LONG, -1).hold(List.of(entry(1)), said);

        assertThat(line.sent).containsExactly(List.of(entry(1)));
    }

    @Test
    void whatIsOpenWhenThePeerEndsTheConnectionIsReturnedInOrder() throws Exception {
        said.waiting.add(List.of(entry(2)));
        said.waiting.add(List.of(entry(3)));
        line.script(line::nothing, () -> line.answer(1), line::nothing);
        line.closedAfter = 2;

        List<List<Envelope>> unanswered = conversation(LONG, MUCH).hold(List.of(entry(1)), said);

        // The last could not even be sent.
        assertThat(unanswered).containsExactly(List.of(entry(2)), List.of(entry(3)));
        assertThat(said.answered).containsExactly(1);
    }

    @Test
    void anEmptyQuestionThatCouldNotBeSentIsAskedAgain() throws Exception {
        line.closedAfter = 0;

        assertThat(conversation(LONG, MUCH).hold(List.of(), said)).containsExactly(List.of());
    }

    @Test
    void whatIsNotAnsweredInTimeOrWasNotAskedIsAFailure() {
        line.script(line::nothing, line::nothing, line::nothing);
        assertThatThrownBy(() -> conversation(Duration.ofMillis(8), MUCH).hold(List.of(entry(1)), said))
                .isInstanceOf(PeerFailure.class)
                .hasMessage("timed out after 8 ms: http://two.example");

        line.script(() -> line.answer(99));
        assertThatThrownBy(() -> conversation(LONG, MUCH).hold(List.of(entry(1)), said))
                .isInstanceOf(PeerFailure.class)
                .hasMessage("sent an unexpected response: http://two.example");
    }

    private Conversation conversation(Duration limit, int mostBytesOpen) {
        return new Conversation(line, ADDRESS, limit, mostBytesOpen, () -> line.now);
    }

    private static Envelope entry(int index) {
        return Nodes.entries(1, 2, index, 10);
    }

    private static final class Said implements Conversation.Partner {

        private final Deque<List<Envelope>> waiting = new ArrayDeque<>();
        private final List<Integer> answered = new ArrayList<>();

        @Override
        public List<Envelope> more() {
            List<Envelope> next = waiting.poll();
            return next == null ? List.of() : next;
        }

        @Override
        public void answered(int messages, Batch answer) {
            answered.add(messages);
        }
    }

    private interface Step {
        @Nullable
        Frame take();
    }

    /** Each wait for an answer ends as the script says. */
    private static final class Scripted implements Conversation.Line {

        private final List<List<Envelope>> sent = new ArrayList<>();
        private final Deque<Step> script = new ArrayDeque<>();
        private long now;
        private int open;
        private int mostOpen;
        private int closedAfter = Integer.MAX_VALUE;

        private void script(Step... steps) {
            script(List.of(steps));
        }

        private void script(List<Step> steps) {
            script.clear();
            script.addAll(steps);
        }

        private @Nullable Frame nothing() {
            return null;
        }

        private Frame answer(long counter) {
            return new Frame(counter, "", new byte[0]);
        }

        @Override
        public Conversation.Sent send(List<Envelope> envelopes) throws PeerFailure {
            if (sent.size() == closedAfter) {
                throw PeerFailure.of(new SocketException("Broken pipe"), ADDRESS);
            }
            sent.add(envelopes);
            open++;
            mostOpen = Math.max(mostOpen, open);
            return new Conversation.Sent(new RequestIdentity(1, 2, "boot", sent.size(), "", Lane.LOG, ""), 10);
        }

        @Override
        public @Nullable Frame receive(Duration time) {
            Frame answer = script.remove().take();
            now += answer == null ? Math.min(time.toNanos(), SOME_TIME.toNanos()) : 0;
            return answer;
        }

        @Override
        public Batch read(Frame answer, RequestIdentity identity) {
            open--;
            return new Batch("omnipaxos", 2, 1, "boot", List.of());
        }
    }
}
