package io.omnipaxos.internal.operations.actuate;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lets an action have lists as the endpoint shows them, {@code "nodes":[1,2,4]}. Spring Boot takes only text for the
 * parameters of an endpoint, so a list becomes text with commas. An oversized body is rejected with 413 before it is
 * read in full. Bodies of other requests are left alone.
 */
@ControllerAdvice
@Conditional(MadeByConfiguration.class)
public final class ActionBodyAdvice extends RequestBodyAdviceAdapter {

    private static final int MAX_BODY_BYTES = 1_000_000;

    private final String end;

    /** @param path of the endpoint below that of all endpoints */
    public ActionBodyAdvice(String path) {
        this.end = "/" + StringUtils.trimTrailingCharacter(StringUtils.trimLeadingCharacter(path, '/'), '/');
    }

    @Override
    public boolean supports(
            MethodParameter parameter, Type targetType, Class<? extends HttpMessageConverter<?>> converterType) {
        return parameter.getContainingClass().getName().contains("EndpointHandlerMapping") && isForThisEndpoint();
    }

    private boolean isForThisEndpoint() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        Object pattern = request == null
                ? null
                : request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, RequestAttributes.SCOPE_REQUEST);
        return pattern != null && pattern.toString().endsWith(end);
    }

    @Override
    public HttpInputMessage beforeBodyRead(
            HttpInputMessage message,
            MethodParameter parameter,
            Type targetType,
            Class<? extends HttpMessageConverter<?>> converterType)
            throws IOException {
        byte[] body = message.getBody().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new ResponseStatusException(
                    HttpStatusCode.valueOf(413), "The body of an action must not exceed " + MAX_BODY_BYTES + " bytes");
        }
        return new Body(message.getHeaders(), new ByteArrayInputStream(withText(body)));
    }

    private static byte[] withText(byte[] body) {
        try {
            Map<String, @Nullable Object> action =
                    JsonMapper.shared().readerForMapOf(Object.class).readValue(body);
            action.replaceAll((name, value) -> withText(value));
            return JsonMapper.shared().writeValueAsBytes(action);
        } catch (RuntimeException noJsonObject) {
            // Spring reports it.
            return body;
        }
    }

    private static @Nullable Object withText(@Nullable Object value) {
        return value instanceof List<?> list
                        && list.stream().noneMatch(each -> each instanceof List || each instanceof Map)
                ? list.stream().map(each -> Objects.toString(each, "")).collect(Collectors.joining(","))
                : value;
    }

    private record Body(HttpHeaders headers, InputStream content) implements HttpInputMessage {

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public InputStream getBody() {
            return content;
        }
    }
}
