package io.omnipaxos.node;

/** Checked exceptions that no method declares, as Kotlin throws them. */
public final class Undeclared {

    private Undeclared() {}

    public static RuntimeException thrown(Exception checked) {
        return Undeclared.<RuntimeException>unchecked(checked);
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> E unchecked(Exception checked) throws E {
        throw (E) checked;
    }
}
