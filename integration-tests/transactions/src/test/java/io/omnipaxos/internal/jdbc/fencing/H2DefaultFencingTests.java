package io.omnipaxos.internal.jdbc.fencing;

class H2DefaultFencingTests extends DefaultFencingContract {

    @Override
    String url() {
        return "jdbc:h2:mem:default-fencing";
    }
}
