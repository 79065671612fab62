package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VolumesTests {

    private static final List<String> MOUNTS = List.of(
            "2 1 8:16 / /data rw,relatime - ext4 /dev/sdb rw",
            "1 0 0:50 / / rw,relatime master:1 - overlay overlay rw",
            "3 1 8:1 /var/lib/kubelet/pods/7/volumes/kubernetes.io~empty-dir/cache /cache rw - ext4 /dev/sda1 rw",
            "6 2 8:1 /var/lib/containerd/io.containerd.grpc.v1.cri/containers/7/volumes/9 /data/image rw - ext4 /dev/sda1 rw",
            "7 1 8:1 /var/lib/docker/volumes/" + "0a".repeat(32) + "/_data /anonymous rw - ext4 /dev/sda1 rw",
            "8 1 8:1 /var/lib/docker/volumes/shop_log/_data /named rw - ext4 /dev/sda1 rw",
            "4 1 0:51 / /memory rw - tmpfs tmpfs rw",
            "5 4 8:1 /opt/volumes/7 /memory/my\\040disk rw - ext4 /dev/sda1 rw");

    @ParameterizedTest
    @CsvSource({
        "/data, false",
        "/data/omnipaxos, false",
        "/memory/my disk/log, false",
        "/data/image/log, true",
        "/anonymous/log, true",
        "/named/log, false",
        "/database, true",
        "/var/lib/omnipaxos, true",
        "/cache/log, true",
        "/memory/log, true"
    })
    void reportsADirectoryThatIsLostWithItsContainer(String directory, boolean reported) {
        assertThat(Volumes.isEphemeral(directory, MOUNTS, false)).isEqualTo(reported);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrdinaryRootFileSystemIsLostOnlyInAContainer(boolean losesRoot) {
        List<String> mounts = List.of("1 0 8:1 / / rw - ext4 /dev/sda1 rw");

        assertThat(Volumes.isEphemeral("/var/lib/app", mounts, losesRoot)).isEqualTo(losesRoot);
    }
}
