package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodVolumesTests {

    private static final List<String> MOUNTS = List.of(
            "2 1 8:16 / /data rw,relatime - ext4 /dev/sdb rw",
            "1 0 0:50 / / rw,relatime master:1 - overlay overlay rw",
            "3 1 8:1 /var/lib/kubelet/pods/7/volumes/kubernetes.io~empty-dir/cache /cache rw - ext4 /dev/sda1 rw",
            "4 1 0:51 / /memory rw - tmpfs tmpfs rw",
            "5 4 8:1 /opt/volumes/7 /memory/my\\040disk rw - ext4 /dev/sda1 rw");

    @ParameterizedTest
    @CsvSource({
        "/data, false",
        "/data/omnipaxos, false",
        "/memory/my disk/log, false",
        "/database, true",
        "/var/lib/omnipaxos, true",
        "/cache/log, true",
        "/memory/log, true"
    })
    void reportsADirectoryThatIsLostWithItsPod(String directory, boolean reported) {
        assertThat(PodVolumes.problem(directory, MOUNTS) != null).isEqualTo(reported);
    }
}
