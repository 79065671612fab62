package io.omnipaxos.internal.spring.web;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;

/**
 * The response to a request that was refused for lack of a leadership or a lock.
 *
 * @param type the exception for which the application may have a handler of its own
 */
record Refused(Class<?> type, HttpStatus status, @Nullable String detail, Map<String, @Nullable Object> members) {}
