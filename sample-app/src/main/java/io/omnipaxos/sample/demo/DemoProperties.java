package io.omnipaxos.sample.demo;

import java.nio.file.Path;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The demo.
 *
 * @param directory Directory for the data and the logs of the nodes. Each start uses a new subdirectory.
 */
@ConfigurationProperties("demo")
record DemoProperties(@DefaultValue("omnipaxos-demo") Path directory) {}
