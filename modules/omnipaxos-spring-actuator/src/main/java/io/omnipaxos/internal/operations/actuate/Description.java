package io.omnipaxos.internal.operations.actuate;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import io.omnipaxos.internal.operations.overview.StableJson;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record of the endpoint's responses. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@StableJson
public @interface Description {}
