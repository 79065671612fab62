package io.omnipaxos.internal.spring.web.servlet;

import io.omnipaxos.http.Certificates;
import jakarta.servlet.Servlet;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.ee11.servlet.ServletHolder;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.StatisticsHandler;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** The web servers of Spring Boot, with {@link #THREADS} request threads. With certificates, they require one of the client. */
enum WebServer {
    TOMCAT {
        @Override
        Running start(Servlet servlet, Certificates tls, Path directory) throws Exception {
            Tomcat tomcat = new Tomcat();
            tomcat.setBaseDir(directory.toString());
            tomcat.setSilent(true);
            tomcat.setPort(0);
            Connector connector = tomcat.getConnector();
            connector.setProperty("address", "127.0.0.1");
            Http11NioProtocol protocol = (Http11NioProtocol) connector.getProtocolHandler();
            protocol.setMinSpareThreads(THREADS);
            protocol.setMaxThreads(THREADS);
            if (tls != null) {
                SSLHostConfig host = new SSLHostConfig();
                SSLHostConfigCertificate key =
                        new SSLHostConfigCertificate(host, SSLHostConfigCertificate.Type.UNDEFINED);
                key.setCertificateKeystoreFile(tls.key(NAME).toString());
                key.setCertificateKeystorePassword(Certificates.PASSWORD);
                host.addCertificate(key);
                host.setTruststoreFile(tls.trust("trusted", NAME).toString());
                host.setTruststorePassword(Certificates.PASSWORD);
                host.setCertificateVerification("required");
                protocol.addSslHostConfig(host);
                protocol.setSSLEnabled(true);
                connector.setSecure(true);
            }
            Context context = tomcat.addContext("", directory.toString());
            Tomcat.addServlet(context, "application", servlet);
            context.addServletMapping("/*", "application");
            tomcat.start();
            return new Running(connector.getLocalPort(), () -> 0, () -> {
                tomcat.stop();
                tomcat.destroy();
            });
        }
    },
    JETTY {
        @Override
        Running start(Servlet servlet, Certificates tls, Path directory) throws Exception {
            // The acceptor and the selector take one each.
            QueuedThreadPool threads = new QueuedThreadPool(THREADS + 2, THREADS + 2);
            threads.setReservedThreads(0);
            Server jetty = new Server(threads);
            SslContextFactory.Server secure = null;
            if (tls != null) {
                secure = new SslContextFactory.Server();
                secure.setSslContext(tls.context(NAME, NAME));
                secure.setNeedClientAuth(true);
            }
            ServerConnector connector = new ServerConnector(jetty, 1, 1, secure);
            connector.setHost("127.0.0.1");
            jetty.addConnector(connector);
            ServletContextHandler context = new ServletContextHandler("/");
            ServletHolder holder = new ServletHolder(servlet);
            holder.setAsyncSupported(true);
            context.addServlet(holder, "/*");
            StatisticsHandler statistics = new StatisticsHandler(context);
            jetty.setHandler(statistics);
            jetty.start();
            return new Running(connector.getLocalPort(), statistics::getRequestsActive, jetty::stop);
        }
    };

    static final int THREADS = 4;

    /** The certificate that both nodes use. */
    static final String NAME = "node";

    /** @param awaitedRequests how many requests a graceful shutdown waits for. Tomcat never counts an upgraded connection */
    record Running(int port, IntSupplier awaitedRequests, AutoCloseable stop) {}

    abstract Running start(Servlet servlet, Certificates tls, Path directory) throws Exception;
}
