package io.omnipaxos.benchmarks.cluster;

import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What can be measured. */
enum Library {
    OMNIPAXOS {
        @Override
        Member start(MemberSettings settings) {
            return new OmniPaxosMember(settings);
        }
    },
    /** The last release of OmniPaxos, whose jars are in the directory {@code -Drelease}. */
    RELEASE {
        @Override
        Member start(MemberSettings settings) {
            return new OmniPaxosMember(settings);
        }

        @Override
        String classPath() {
            File directory = new File(System.getProperty("release", ""));
            File[] jars = Objects.requireNonNull(
                    directory.listFiles(),
                    () -> "'" + directory + "' is not a directory. Add -Drelease=\"$(.ci/releases)\"");
            return Stream.of(super.classPath().split(File.pathSeparator, -1))
                    .map(File::new)
                    .map(entry -> Stream.of(jars)
                            .filter(jar -> artifactOf(jar).equals(artifactOf(entry)))
                            .findAny()
                            .orElse(entry))
                    .map(File::getPath)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    },
    JGROUPS_RAFT {
        @Override
        Member start(MemberSettings settings) throws Exception {
            return new JGroupsRaftMember(settings, false);
        }
    },
    JGROUPS_RAFT_SAME_TIMEOUT {
        @Override
        Member start(MemberSettings settings) throws Exception {
            return new JGroupsRaftMember(settings, true);
        }
    },
    CURATOR {
        @Override
        Member start(MemberSettings settings) throws Exception {
            return new CuratorMember(settings);
        }

        @Override
        int portsPerNode() {
            return CuratorMember.PORTS;
        }
    };

    int portsPerNode() {
        return 1;
    }

    String classPath() {
        return System.getProperty("java.class.path");
    }

    private static String artifactOf(File jar) {
        return jar.getName().replaceFirst("-\\d.*", "");
    }

    /** Returns the libraries that {@code -Dlibraries} names. */
    static List<Library> selected(String defaults) {
        return Stream.of(System.getProperty("libraries", defaults).split(",", -1))
                .map(Library::of)
                .toList();
    }

    abstract Member start(MemberSettings settings) throws Exception;

    /** The name on the command line and in the table. */
    String keyword() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Library of(String keyword) {
        for (Library library : values()) {
            if (library.keyword().equals(keyword)) {
                return library;
            }
        }
        throw new IllegalArgumentException("'" + keyword + "' is no library that is measured here");
    }
}
