package io.omnipaxos.internal.spring.web.routing;

import io.omnipaxos.internal.http.connection.Origin;
import io.omnipaxos.spring.routing.LeaderAddress.Located;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** URLs of the leader as clients of this node reach them, who may know no other address. */
record OwnUrls(HttpServletRequest request, Located leader) {

    /** The same place by way of this node, if it is below the leader's base URL; other URLs as they are. */
    String here(String url) {
        URI base = URI.create(leader.base());
        URI target;
        try {
            target = URI.create(url);
        } catch (IllegalArgumentException malformed) {
            return url;
        }
        String basePath = base.getRawPath();
        boolean ofLeader = target.getHost() != null && Origin.of(target).equals(Origin.of(base));
        if (!ofLeader || !(target.getRawPath() + "/").startsWith(basePath + "/")) {
            return url;
        }
        String own =
                ServletUriComponentsBuilder.fromContextPath(request).build().toUriString();
        String query = target.getRawQuery() == null ? "" : "?" + target.getRawQuery();
        String fragment = target.getRawFragment() == null ? "" : "#" + target.getRawFragment();
        return own + target.getRawPath().substring(basePath.length()) + query + fragment;
    }
}
