package io.omnipaxos.internal.slots;

/**
 * Replaces a slot's claim and holder, if it has the expected claim. The token changes only if that claim is 0: it then rises by
 * one, and at least to the token of {@code next}.
 */
public record SlotChange(long expected, Slot next) {

    public static SlotChange free(int number, long claim) {
        return new SlotChange(claim, Slot.free(number, 0));
    }

    public static SlotChange revoke(Slot held) {
        return new SlotChange(
                held.claim(),
                new Slot(held.number(), held.claim(), 0, held.session(), held.sinceMillis(), true, held.key()));
    }

    public int number() {
        return next.number();
    }
}
