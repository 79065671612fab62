package io.omnipaxos.internal.http.server;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.authentication.SenderSessions;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.MembersCodec;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.OtherElectionException;
import io.omnipaxos.internal.http.protocol.PeerHeaders;
import io.omnipaxos.internal.http.protocol.PeerProblem;
import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import io.omnipaxos.message.Envelope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.apache.hc.core5.http.impl.EnglishReasonPhraseCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the batches that other nodes post, whatever server they come through, and answers each with what waits here for
 * that node: so one that cannot be reached any more still takes part through its own requests, and one that is no member
 * learns what is decided. Tells a node that is to join who the members are.
 *
 * <p>Whatever is wrong with a request is answered with a problem (RFC 9457) and changes nothing else. Nothing is decoded
 * before its sender has proven to be a peer; what strangers may cost is bounded by {@link BodyReader} and
 * {@link Refusals}. Made by {@code HttpTransport.endpoint()}; safe for use by any thread.
 */
public final class PeerEndpoint {

    private static final Logger logger = LoggerFactory.getLogger(PeerEndpoint.class);

    private static final int UPGRADE_REQUIRED = 426;

    private static final Map<String, String> STREAM =
            Map.of("Upgrade", ReversedStreams.PROTOCOL, "Connection", "Upgrade");

    private final HttpTransportSettings settings;
    private final MembersCodec membersCodec;
    private final @Nullable MessageSigner signer;
    private final SenderSessions sessions = new SenderSessions();

    /** Apart, as a node that asks whom it is to join is no other start of that node for those who send messages. */
    private final SenderSessions sessionsOfJoining = new SenderSessions();

    private final StreamConnections connections = new StreamConnections();
    private final BodyReader bodies;
    private final Refusals refusals;
    private final String ownUrl;
    private final SenderChecks checks;
    private final MessageExchange messages;
    private final Inbound inbound;

    public PeerEndpoint(
            HttpTransportSettings settings,
            MessageCodec codec,
            @Nullable MessageSigner signer,
            String boot,
            String ownUrl,
            Inbound inbound,
            LongSupplier nanoTime) {
        this.settings = settings;
        this.membersCodec = new MembersCodec(settings.maxMessageBytes());
        this.signer = signer;
        this.ownUrl = ownUrl;
        this.inbound = inbound;
        this.checks = new SenderChecks(settings, signer != null);
        this.messages = new MessageExchange(checks, codec, sessions, boot, inbound);
        this.bodies = new BodyReader(settings, nanoTime);
        this.refusals = new Refusals(settings.pid(), nanoTime);
    }

    /** The node behind this endpoint. */
    public interface Inbound {

        boolean isRunning();

        /**
         * Hands over what a node sent, and takes what waits for it, as far as it may travel with an answer on this lane.
         * May wait a little.
         *
         * @param advertisedUrl where clients reach that node, as it says; empty if it says nothing; not checked
         */
        List<Envelope> exchange(Batch batch, Lane lane, String advertisedUrl);

        /** Whether a node is a member, as far as is known here. */
        boolean isMember(long pid);

        /** Whether responses on this lane carry the log to that node, because it cannot be reached. It then gets no stream. */
        boolean answersWithLog(long pid, Lane lane);

        /** Returns the streams to a node, or null unless it is a member. */
        @Nullable
        ReversedStreams streams(long pid);

        /** Who the members are, with the addresses that are known here; null as long as nobody has said it. */
        @Nullable
        ClusterConfiguration members();
    }

    public HttpTransportSettings settings() {
        return settings;
    }

    /** Counts what was refused to strangers, here and before a request is there. */
    public Refusals refusals() {
        return refusals;
    }

    /** Closes upgraded connections that peers have left without a word. To be called now and then. */
    public void closeIdleStreams() {
        connections.closeIdle(System.nanoTime());
    }

    /** Peers go back to HTTP for good: a web server that ends may wait for the connections that left it. */
    public void endStreams() {
        connections.end();
    }

    /** Answers a request for anything else, on a port where there is nothing else. */
    public PeerAnswer elsewhere(@Nullable InetAddress remote) {
        return unread(remote, PeerProblem.of(404, "Not Found", "only other nodes of the cluster are served here"));
    }

    /** Answers what is no proper HTTP. */
    public PeerAnswer notUnderstood(@Nullable InetAddress remote, int status) {
        String title = EnglishReasonPhraseCatalog.INSTANCE.getReason(status, Locale.ENGLISH);
        return unread(
                remote,
                PeerProblem.of(
                        status,
                        Objects.requireNonNullElse(title, "Bad Request"),
                        "the request is not valid or supported HTTP"));
    }

    private PeerAnswer unread(@Nullable InetAddress remote, PeerProblem refusal) {
        PeerProblem problem = counted(remote, refusal);
        return new PeerAnswer(problem.status(), headersOf(problem), problem.toJson(), false);
    }

    /** Handles one request. Never throws. */
    public PeerAnswer handle(PeerRequest request) {
        Exchange exchange = new Exchange(request);
        try {
            return exchange.answer();
        } catch (RefusedException refused) {
            return exchange.refused(refused.problem(), refused.session());
        } catch (SocketTimeoutException slow) {
            return exchange.refused(PeerProblem.tooSlow(), "");
        } catch (IOException broken) {
            return exchange.refused(PeerProblem.of(400, "Bad Request", "the body ended before it was complete"), "");
        } catch (RuntimeException unexpected) {
            logger.error("Node {}: a request of a peer failed", settings.pid(), unexpected);
            return exchange.problem(
                    PeerProblem.of(500, "Internal Server Error", "the request failed on this node"), "");
        }
    }

    /** What is answered to a stranger: that, or that it was refused too often. */
    private PeerProblem counted(@Nullable InetAddress remote, PeerProblem problem) {
        return refusals.count(remote, problem.status() + ": " + problem.detail())
                ? PeerProblem.tooMany(problem)
                : problem;
    }

    private static Map<String, String> headersOf(PeerProblem problem) {
        Map<String, String> headers = new HashMap<>();
        headers.put("Content-Type", PeerProblem.CONTENT_TYPE);
        if (problem.status() == 405) {
            headers.put("Allow", "POST");
        }
        if (problem.status() == UPGRADE_REQUIRED) {
            headers.putAll(STREAM);
        }
        if (problem.status() == PeerProblem.TOO_MANY_REQUESTS) {
            headers.put("Retry-After", "1");
        }
        return headers;
    }

    /** The handling of one request. */
    private final class Exchange {

        private final PeerRequest request;

        /** Set as soon as the request is proven to be a peer's: from then on the answer is signed. */
        private @Nullable RequestIdentity signedBy;

        private boolean bodyWasRead;

        /** Until there is a reason to believe that it comes from a peer. */
        private boolean fromStranger = true;

        private Exchange(PeerRequest request) {
            this.request = request;
        }

        private PeerAnswer answer() throws RefusedException, IOException {
            checkMethod();
            checkProofBeforeBody();
            checkContentType(request.headers().get("Content-Type"));
            boolean addressed = request.service() != PeerService.MEMBERS;
            RequestIdentity identity = RequestIdentity.of(request.headers(), addressed);
            if (identity == null) {
                throw new RefusedException(400, "Bad Request", "the Omnipaxos headers are missing or malformed");
            }
            byte[] body = request.service() == PeerService.FRAMES ? withoutBody(identity) : readBody(identity);
            if (!inbound.isRunning()) {
                throw new RefusedException(503, "Service Unavailable", "node " + settings.pid() + " is not running");
            }
            try {
                if (request.service() == PeerService.FRAMES) {
                    return upgrade(identity);
                }
                byte[] answer = addressed ? messages.answer(identity, body) : members(identity, body);
                Map<String, String> headers = new HashMap<>();
                headers.put("Content-Type", MessageCodec.CONTENT_TYPE);
                if (addressed && !ownUrl.isEmpty()) {
                    headers.put(PeerHeaders.ADVERTISED_URL, ownUrl);
                }
                if (addressed && !inbound.isMember(identity.sender())) {
                    headers.put(PeerHeaders.MEMBER, "false");
                } else if (addressed && mayUpgrade(identity)) {
                    noteInvitation(identity);
                }
                return signed(200, headers, answer, "");
            } catch (OtherElectionException other) {
                throw new RefusedException(409, "Conflict", String.valueOf(other.getMessage()));
            } catch (MalformedBodyException malformed) {
                throw new RefusedException(400, "Bad Request", String.valueOf(malformed.getMessage()));
            }
        }

        private boolean mayUpgrade(RequestIdentity identity) {
            return request.upgradable()
                    && !connections.isEnded()
                    && !inbound.answersWithLog(identity.sender(), identity.lane());
        }

        private PeerAnswer upgrade(RequestIdentity identity) throws RefusedException {
            checks.checkNew(identity, sessions);
            ReversedStreams streams = inbound.streams(identity.sender());
            String invitation = request.headers().get(ReversedStreams.INVITATION);
            if (!mayUpgrade(identity)
                    || !ReversedStreams.PROTOCOL.equals(request.headers().get("Upgrade"))
                    || streams == null
                    || invitation == null
                    || !streams.accepts(identity, invitation)
                    || !inbound.isMember(identity.sender())) {
                throw new RefusedException(
                        UPGRADE_REQUIRED, "Upgrade Required", "this path only opens streams, for invited members");
            }
            return new PeerAnswer(101, STREAM, new byte[0], true, new StreamUpgrade(identity, streams, connections));
        }

        private void noteInvitation(RequestIdentity identity) {
            ReversedStreams streams = inbound.streams(identity.sender());
            String invitation = request.headers().get(ReversedStreams.INVITATION);
            if (streams != null && invitation != null) {
                streams.invited(identity.boot(), invitation);
            }
        }

        private byte[] members(RequestIdentity identity, byte[] body) throws RefusedException, MalformedBodyException {
            checks.checkNew(identity, sessionsOfJoining);
            MembersCodec.Question question = membersCodec.decodeQuestion(body);
            checks.checkSender(identity, question.cluster(), question.from());
            ClusterConfiguration configuration = inbound.members();
            if (configuration == null) {
                throw new RefusedException(
                        503, "Service Unavailable", "node " + settings.pid() + " knows of no members yet");
            }
            return membersCodec.encode(new MembersCodec.Answer(settings.clusterId(), settings.pid(), configuration));
        }

        private void checkMethod() throws RefusedException {
            if (!request.method().equals("POST")) {
                throw new RefusedException(405, "Method Not Allowed", "messages must be sent with POST");
            }
        }

        /** A signature is only known to be there; whether it is right depends on the body. */
        private void checkProofBeforeBody() throws RefusedException {
            boolean signed = request.headers().get(PeerHeaders.SIGNATURE) != null;
            if (signer != null && !signed) {
                throw unauthorized("the request is not signed; does the sender have the shared-secret of this node?");
            }
            if (signer == null && signed) {
                throw unauthorized("the request is signed, but this node has no shared-secret");
            }
            if (signer == null && !request.authenticated()) {
                if (settings.security().restsOnCertificates()) {
                    if (request.forwarded()) {
                        throw unauthorized(
                                "a proxy may be in between, and its certificate would be mistaken for a peer's:"
                                        + " there are forwarding headers, or server.forward-headers-strategy is native");
                    }
                    throw unauthorized(
                            "no certificate was presented that the transport.ssl-bundle of this node trusts; on"
                                    + " the port of an application its server.ssl.client-auth has to ask for one");
                }
                checkUnproven(request.remote());
            }
            fromStranger = signer != null;
        }

        private void checkContentType(@Nullable String contentType) throws RefusedException {
            String type = contentType == null ? "" : contentType.split(";", 2)[0].strip();
            if (!type.toLowerCase(Locale.ROOT).equals(MessageCodec.CONTENT_TYPE)) {
                throw new RefusedException(
                        415, "Unsupported Media Type", "messages must be sent as " + MessageCodec.CONTENT_TYPE);
            }
        }

        /** A proxy or a browser on this host makes everybody look local, so any sign of one ends the trust. */
        private void checkUnproven(@Nullable InetAddress remote) throws RefusedException {
            if (!settings.hearsUnproven()) {
                throw unauthorized(
                        "peer request rejected: this node has neither peers nor a shared-secret; set one on all nodes");
            }
            if (request.isFromBrowser()) {
                throw unauthorized("requests from browsers are rejected");
            }
            if (request.forwarded()) {
                throw unauthorized(
                        "unsigned messages are rejected where a proxy may be in between (forwarding headers, or"
                                + " server.forward-headers-strategy=native); set a shared-secret on all nodes");
            }
            if (remote == null || !remote.isLoopbackAddress()) {
                throw unauthorized(
                        "unsigned messages are accepted from the same host only; set a shared-secret on all nodes");
            }
        }

        /** Nothing is read, as some servers take the end of a body for the end of the connection. */
        private byte[] withoutBody(RequestIdentity identity) throws RefusedException {
            byte[] nothing = {};
            checkSignature(identity, nothing);
            return nothing;
        }

        private byte[] readBody(RequestIdentity identity) throws RefusedException, IOException {
            try (BodyReader.Reading reading = bodies.of(request, senderOf(identity))) {
                byte[] body = reading.read();
                bodyWasRead = true;
                checkSignature(identity, body);
                return body;
            }
        }

        private BodyReader.Sender senderOf(RequestIdentity identity) {
            SenderSessions known = request.service() == PeerService.MEMBERS ? sessionsOfJoining : sessions;
            fromStranger = fromStranger && !known.isNamed(identity);
            if (!fromStranger) {
                return BodyReader.Sender.KNOWN;
            }
            return refusals.isExceeded(request.remote()) ? BodyReader.Sender.SUSPECT : BodyReader.Sender.STRANGER;
        }

        private void checkSignature(RequestIdentity identity, byte[] body) throws RefusedException {
            if (signer == null) {
                return;
            }
            if (!signer.isRequestSigned(identity, body, request.headers().get(PeerHeaders.SIGNATURE))) {
                fromStranger = true;
                throw unauthorized("the signature does not match; do both nodes have the same shared-secret?");
            }
            fromStranger = false;
            signedBy = identity;
        }

        private PeerAnswer refused(PeerProblem problem, String session) {
            return problem(fromStranger ? counted(request.remote(), problem) : problem, session);
        }

        private PeerAnswer problem(PeerProblem problem, String session) {
            return signed(problem.status(), headersOf(problem), problem.toJson(), session);
        }

        private PeerAnswer signed(int status, Map<String, String> headers, byte[] body, String session) {
            if (signer != null && signedBy != null) {
                if (!session.isEmpty()) {
                    headers.put(PeerHeaders.SESSION, session);
                }
                String advertisedUrl = headers.getOrDefault(PeerHeaders.ADVERTISED_URL, "");
                headers.put(PeerHeaders.SIGNATURE, signer.signAnswer(signedBy, status, session, advertisedUrl, body));
            }
            return new PeerAnswer(status, headers, body, bodyWasRead);
        }

        private RefusedException unauthorized(String detail) {
            return new RefusedException(401, "Unauthorized", detail);
        }
    }
}
