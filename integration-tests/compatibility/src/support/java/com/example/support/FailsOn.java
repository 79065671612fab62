package com.example.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Marks a test of a defect. It must fail an assertion on the named release, and pass on any other. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(FailsOn.Interceptor.class)
public @interface FailsOn {

    String value();

    /** Inverts the result on that release. */
    class Interceptor implements InvocationInterceptor {

        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            if (method.getExecutable()
                    .getAnnotation(FailsOn.class)
                    .value()
                    .equals(System.getProperty("programs.library"))) {
                Assertions.assertThrows(AssertionError.class, test::proceed);
            } else {
                test.proceed();
            }
        }
    }
}
