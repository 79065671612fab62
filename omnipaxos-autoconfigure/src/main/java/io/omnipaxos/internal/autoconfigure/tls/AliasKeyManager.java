package io.omnipaxos.internal.autoconfigure.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/**
 * Presents the key that an SSL bundle's {@code key.alias} names, on client and server sockets. Spring Boot applies the alias
 * only to servers that use an {@code SSLEngine}.
 */
final class AliasKeyManager extends X509ExtendedKeyManager {

    private final X509KeyManager delegate;
    private final Certificate certificate;

    private AliasKeyManager(X509KeyManager delegate, Certificate certificate) {
        this.delegate = delegate;
        this.certificate = certificate;
    }

    /**
     * Creates the bundle's context for use with sockets.
     *
     * @throws IllegalStateException if the bundle cannot be used
     */
    static SSLContext createSslContext(SslBundle bundle) {
        String alias = bundle.getKey().getAlias();
        KeyStore store = bundle.getStores().getKeyStore();
        if (alias == null || alias.isEmpty() || store == null) {
            return bundle.createSslContext();
        }
        try {
            if (!store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                throw new IllegalStateException(
                        "key.alias '" + alias + "' does not name a private key in the keystore");
            }
            Certificate certificate = store.getCertificate(alias);
            KeyManager[] managers = Stream.of(bundle.getManagers().getKeyManagers())
                    .map(manager ->
                            manager instanceof X509KeyManager keys ? new AliasKeyManager(keys, certificate) : manager)
                    .toArray(KeyManager[]::new);
            SSLContext context = SSLContext.getInstance(bundle.getProtocol());
            context.init(managers, bundle.getManagers().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IllegalStateException("the key '" + alias + "' cannot be loaded", unusable);
        }
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        for (String keyType : keyTypes) {
            String alias = select(delegate.getClientAliases(keyType, null));
            if (alias != null) {
                return alias;
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return select(delegate.getServerAliases(keyType, null));
    }

    /** Compares certificates, because key managers change the case of aliases or add prefixes. */
    private @Nullable String select(String @Nullable [] aliases) {
        return Stream.ofNullable(aliases)
                .flatMap(Arrays::stream)
                .filter(alias -> certificate.equals(delegate.getCertificateChain(alias)[0]))
                .findFirst()
                .orElse(null);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return delegate.getClientAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return delegate.getServerAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return delegate.getCertificateChain(alias);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return delegate.getPrivateKey(alias);
    }
}
