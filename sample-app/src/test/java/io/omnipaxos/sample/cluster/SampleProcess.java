package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import java.nio.file.Path;
import java.util.List;

/** One process of the sample, by default the packaged application, and its HTTP client. */
public final class SampleProcess extends ProcessNode {

    private final List<String> arguments;
    private final SampleHttp http = new SampleHttp(url());

    SampleProcess(String name, Path directory, String... arguments) {
        super(
                name,
                directory,
                JavaCommand.ofJar(Path.of(System.getProperty("sample.jar"))).arguments(arguments));
        this.arguments = List.of(arguments);
        listen(Listener.WEB_SERVER);
        set("spring.main.banner-mode", "off");
    }

    /** Selects another application, which gets the same arguments. */
    @Override
    public void use(JavaCommand application) {
        super.use(application.arguments(arguments));
    }

    public SampleHttp http() {
        return http;
    }

    public Answer get(String path) {
        return http.get(path);
    }
}
