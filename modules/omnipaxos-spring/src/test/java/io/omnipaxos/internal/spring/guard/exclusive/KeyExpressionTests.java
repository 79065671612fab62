package io.omnipaxos.internal.spring.guard.exclusive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.lang.reflect.Method;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.ClassUtils;

class KeyExpressionTests {

    private static final Method SHIP = ClassUtils.getMethod(Orders.class, "ship", Object.class);

    interface Orders {
        void ship(Object id);
    }

    record Wrapper(@Nullable Object value) {}

    static Stream<Arguments> keys() {
        return Stream.of(
                arguments("#id", 7L, "7"),
                arguments("#p0 + '/' + #a0", "Größe", "Größe/Größe"),
                arguments("'order-' + #id", new UUID(0, 1), "order-00000000-0000-0000-0000-000000000001"),
                arguments("'day-' + #id", LocalDate.of(2030, 1, 2), "day-2030-01-02"),
                arguments("'state-' + #id", Thread.State.NEW, "state-NEW"),
                arguments("#id", new Wrapper("Ada.Byron@face.example"), "Wrapper[value=Ada.Byron@face.example]"),
                arguments("'order-' + #id.value", new Wrapper(7), "order-7"),
                arguments("'order-' + (#id ?: 'none')", null, "order-none"),
                arguments("'order-' + #id", "null", "order-null"),
                arguments("#id == null ? 'null' : 'order-' + #id", null, "null"),
                arguments("#id[order]", Map.of("order", 7), "7"),
                arguments("#id.?[#this > 1][0]", List.of(1, 2), "2"),
                arguments("T(java.util.Objects).toString(#id, null)", 7, "7"),
                arguments("#id", "T(System).exit(1)", "T(System).exit(1)"),
                arguments("'order-' + #id", "#{1 + 1} ${user.home}", "order-#{1 + 1} ${user.home}"));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void argumentsBecomeText(String expression, @Nullable Object argument, String key) {
        assertThat(new KeyExpression(expression, SHIP, SHIP).evaluate(new Object[] {argument}))
                .isEqualTo(key);
    }

    static Stream<Arguments> unusable() {
        return Stream.of(
                arguments("#id", null, "null"),
                arguments("'order-' + #id", null, "null"),
                arguments("#id + '-order'", null, "null"),
                arguments("'order-' + #id?.value", new Wrapper(null), "null"),
                arguments("('order-' + #id + '-x').toUpperCase()", null, "null"),
                arguments("#id", " ", "blank"),
                arguments("#id", new Object(), "java.lang.Object has no text"),
                arguments("'order-' + #id", new Object(), "java.lang.Object has no text"),
                arguments("'order-' + #id", new long[] {1}, "long[] has no text"),
                arguments("'order-' + #id", Set.of(1, 2), "has no text"),
                arguments("{#id, 2}", 1, "nest one @Exclusive call"),
                arguments("'order-' + #id", Optional.empty(), "has no text"),
                arguments("'order-' + #id", new Wrapper(new WithoutText()), "Wrapper has no text"));
    }

    static final class WithoutText {

        @Override
        public boolean equals(Object other) {
            return other instanceof WithoutText;
        }

        @Override
        public int hashCode() {
            return 0x1234abcd;
        }
    }

    @ParameterizedTest
    @MethodSource("unusable")
    void valuesThatWouldNotExcludeEachOtherAreRefused(String expression, @Nullable Object argument, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new KeyExpression(expression, SHIP, SHIP).evaluate(new Object[] {argument}))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"#p1", "#root.args[0]", "id", "order-1", "@orders.key()", "#id.concat(suffix)", "#key(1)"})
    void onlyArgumentsCanBeReferredTo(String expression) {
        assertThatIllegalArgumentException().isThrownBy(() -> new KeyExpression(expression, SHIP, SHIP));
    }

    @Test
    void aClassWithoutParameterNamesNeedsIndexes() {
        Method withoutNames = ClassUtils.getMethod(Comparable.class, "compareTo", Object.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new KeyExpression("#id", withoutNames, withoutNames))
                .withMessageContaining("-parameters");
        assertThat(new KeyExpression("#id + '' + #p0", withoutNames, SHIP).evaluate(new Object[] {1}))
                .isEqualTo("11");
    }
}
