package io.omnipaxos.internal.spring.web.routing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Propagates the exception for a truncated forwarded response to the web server. It runs before the application's
 * catch-all exception handlers, whose output would look like the rest of that response.
 */
public final class TruncatedAnswerResolver implements HandlerExceptionResolver, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception exception) {
        if (exception instanceof TruncatedAnswerException truncated) {
            throw truncated;
        }
        return null;
    }
}
