package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.service.session.SessionCommand;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks after the rows that no request comes across, once this process has requested a lock: it deletes leftovers, finds forced releases,
 * and notices lost commits. Used under the monitor.
 */
final class TicketReview {

    private static final int LEASES_BETWEEN_SCANS = 12;

    /** A statement that has failed may still take effect for about this long, so scans are frequent meanwhile. */
    private static final int LEASES_AFTER_A_FAILURE = 12;

    /** The least time between two scans, as a multiple of their duration. */
    private static final int BACK_OFF = 20;

    private final TicketLocks tickets;
    private final TicketStatements statements;
    private final long leaseNanos;

    private boolean hasBegun;
    private boolean isScanning;
    private long scanAtNanos;
    private long lastScanNanos;
    private long notBeforeNanos = Long.MIN_VALUE;
    private long frequentUntilNanos = Long.MIN_VALUE;

    /** The latest grant that no row of the log follows, and when the first such grant was. */
    private @Nullable Ticket unlogged;

    private long unloggedSinceNanos;

    TicketReview(TicketLocks tickets) {
        this.tickets = tickets;
        this.statements = tickets.statements;
        this.leaseNanos = statements.attachment.node.leaseDuration().toNanos();
    }

    private long now() {
        return statements.attachment.host.nanos();
    }

    void begin() {
        scanAtNanos = hasBegun ? scanAtNanos : now() + leaseNanos;
        hasBegun = true;
    }

    void expectLeftovers() {
        frequentUntilNanos = now() + LEASES_AFTER_A_FAILURE * leaseNanos;
    }

    void granted(Ticket ticket) {
        unloggedSinceNanos = unlogged == null ? now() : unloggedSinceNanos;
        unlogged = ticket;
    }

    void tick() {
        long now = now();
        Ticket latest = unlogged;
        if (latest != null && now - unloggedSinceNanos >= leaseNanos) {
            unlogged = null;
            verify(latest);
            // Every replica notices the loss of this row, and so of the earlier tickets.
            var _ = statements.attachment.append(new SessionCommand.Sweep(statements.attachment.wallMillis()));
        }
        if (hasBegun && !isScanning && now >= notBeforeNanos && (now >= scanAtNanos || now < frequentUntilNanos)) {
            isScanning = true;
            scan("", now);
        }
    }

    /** Rule 9. A former primary may lack the row too, but accepts no other holder. */
    private void verify(Ticket ticket) {
        if (!ticket.isHolding()) {
            return;
        }
        TicketRow probe = new TicketRow(
                ticket.key, TicketRow.HOLDER, tickets.newClaim(ticket.session), 0, ticket.session.id(), 0, 0, false);
        statements.run(
                null,
                table -> table.read(List.of(ticket.key), 0).isEmpty() && ticket.isHolding()
                        ? table.take(probe, 0).rows()
                        : table.read(List.of(ticket.key), 0),
                holders -> {
                    boolean isReplaced = holders.stream()
                            .anyMatch(row ->
                                    row.claim() == probe.claim() || tickets.tokenOf(row) > ticket.fencingToken());
                    // The ticket of a closed session is deleted for good reason.
                    if (isReplaced && ticket.isHolding() && ticket.session.mayBeGranted()) {
                        tickets.reportLoss(ticket.session);
                    } else if (isReplaced) {
                        expectLeftovers();
                    }
                },
                _ -> expectLeftovers());
    }

    private void scan(String from, long startedNanos) {
        statements.run(
                null,
                table -> table.page(from, TicketListing.ROWS_PER_PAGE),
                rows -> {
                    if (rows.isEmpty()) {
                        scanAtNanos = now() + LEASES_BETWEEN_SCANS * leaseNanos;
                        scanned(startedNanos);
                    } else {
                        review(rows, startedNanos);
                    }
                },
                _ -> scanned(startedNanos));
    }

    private void review(List<TicketRow> rows, long startedNanos) {
        rows.stream()
                .filter(TicketRow::revoked)
                .flatMap(row -> Stream.ofNullable(tickets.requestOf(row)))
                .forEach(LockClaim::revoked);
        statements.run(
                null,
                tickets.deletionOf(rows.stream().filter(tickets::isLeftover).toList()),
                _ -> scan(TicketListing.keyAfter(rows), startedNanos),
                _ -> scanned(startedNanos));
    }

    /** One slow scan is taken for a pause. */
    private void scanned(long startedNanos) {
        long duration = now() - startedNanos;
        isScanning = false;
        notBeforeNanos =
                now() + Math.clamp(BACK_OFF * Math.min(duration, lastScanNanos), leaseNanos / 10, 4 * leaseNanos);
        lastScanNanos = duration;
    }
}
