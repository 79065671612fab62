package io.omnipaxos.internal.http.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceLookupTest {

    private static final String POD = "search shop.svc.cluster.local svc.cluster.local\nnameserver 127.0.0.1\n";

    private final HostLookup withoutSearch = host -> {
        if (!host.equals("app-0.app-peers.shop.svc.cluster.local")) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    };

    @TempDir
    private Path directory;

    @Test
    void searchesTheNamespaceForTheShortNameOfAPod() throws IOException {
        HostLookup lookup = lookup(POD + "options ndots:1\n");

        assertThat(lookup.resolve("app-0.app-peers")).containsExactly(InetAddress.getLoopbackAddress());
        assertThatThrownBy(() -> lookup.resolve("app.other.test")).hasMessage("app.other.test");
    }

    @Test
    void leavesOtherResolversAlone() throws IOException {
        assertThat(lookup(POD + "options ndots:5\n")).isSameAs(withoutSearch);
        assertThat(lookup(POD + "options ndots:10\n")).isSameAs(withoutSearch);
        assertThat(lookup("search office.test\noptions ndots:1\n")).isSameAs(withoutSearch);
        assertThat(NamespaceLookup.around(withoutSearch, directory.resolve("missing")))
                .isSameAs(withoutSearch);
    }

    private HostLookup lookup(String configuration) throws IOException {
        return NamespaceLookup.around(
                withoutSearch, Files.writeString(directory.resolve("resolv.conf"), configuration));
    }
}
