package com.example.forms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.springframework.util.ClassUtils;

/** The classes of each form with each of its guards, in a package of their own. */
final class CompiledForms extends URLClassLoader {

    private static final List<Form> FORMS = Form.all();

    private static final String IMPORTS = """
            import static java.lang.annotation.RetentionPolicy.RUNTIME;
            import com.example.forms.Probe;
            import io.omnipaxos.spring.*;
            import jakarta.transaction.Transactional.TxType;
            import java.io.IOException;
            import java.lang.annotation.Retention;
            import java.util.List;
            import java.util.concurrent.TimeUnit;
            import org.springframework.amqp.rabbit.annotation.*;
            import org.springframework.aop.Advisor;
            import org.springframework.beans.factory.annotation.*;
            import org.springframework.context.PayloadApplicationEvent;
            import org.springframework.context.annotation.*;
            import org.springframework.context.event.*;
            import org.springframework.core.annotation.*;
            import org.springframework.jms.annotation.*;
            import org.springframework.kafka.annotation.*;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.transaction.TransactionManager;
            import org.springframework.transaction.annotation.*;
            import org.springframework.transaction.event.*;
            import org.springframework.transaction.interceptor.*;
            """;

    private static final String BEANS = """
            <beans xmlns="http://www.springframework.org/schema/beans" xmlns:tx="http://www.springframework.org/schema/tx"
                xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="
                http://www.springframework.org/schema/beans classpath:org/springframework/beans/factory/xml/spring-beans.xsd
                http://www.springframework.org/schema/tx classpath:org/springframework/transaction/config/spring-tx.xsd">%s</beans>
            """;

    private static final String ADVICE = """
            <tx:advice id="advice" transaction-manager="orders">
              <tx:attributes><tx:method name="ru*" timeout="700" no-rollback-for="IllegalStateException"/></tx:attributes>
            </tx:advice>
            <bean class="org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator">
              <!-- Before the guard, as the creator of aop:config, which would need AspectJ. -->
              <property name="order" value="0"/>
              <property name="beanNames" value="work"/>
              <property name="interceptorNames" value="advice"/>
            </bean>
            """;

    CompiledForms(Path directory) throws IOException {
        super(new URL[] {directory.toUri().toURL()}, CompiledForms.class.getClassLoader());
        Files.writeString(directory.resolve("advice.xml"), BEANS.formatted(ADVICE));
        Files.writeString(
                directory.resolve("annotation-driven.xml"),
                BEANS.formatted("<tx:annotation-driven transaction-manager='orders'/>"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", directory.toString()));
        for (Form form : FORMS) {
            for (Guard guard : Guard.of(form.kind())) {
                String name = packageOf(form, guard);
                String classes = form.source()
                        .replace("METHOD", "GUARD public void run() throws Exception { Probe.run(); }")
                        .replace("GUARD", guard.annotation);
                Path file = directory.resolve(name + ".java");
                arguments.add(Files.writeString(file, "package " + name + ";" + IMPORTS + classes)
                        .toString());
            }
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    Class<?> type(Form form, Guard guard, String name) {
        return ClassUtils.resolveClassName(packageOf(form, guard) + "." + name, this);
    }

    private static String packageOf(Form form, Guard guard) {
        return "form" + FORMS.indexOf(form) + "." + guard;
    }
}
