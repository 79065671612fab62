package com.example.versions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * The JVM links lazily, so a method that this Spring Boot version lacks would fail only when it is called. This test resolves
 * every reference of the built jars, also on paths that no other test takes.
 */
class LinkageIT {

    private static final ClassLoader LOADER = LinkageIT.class.getClassLoader();
    private static final Map<String, String> POOLS = Map.of(
            "Hikari", "com.zaxxer.hikari.HikariDataSource",
            "Tomcat", "org.apache.tomcat.jdbc.pool.DataSource",
            "Dbcp", "org.apache.commons.dbcp2.BasicDataSource");

    private final Set<String> problems = new TreeSet<>();

    @Test
    void everyReferenceResolves() throws IOException {
        List<String> jars = Stream.of(
                        Files.readString(Path.of("target", "classpath.txt")).split(File.pathSeparator))
                .filter(entry -> Path.of(entry).getFileName().toString().startsWith("omnipaxos-"))
                .toList();
        assertThat(jars).anyMatch(jar -> jar.contains("omnipaxos-autoconfigure-"));

        for (String jar : jars) {
            try (JarFile file = new JarFile(jar)) {
                for (JarEntry entry : Collections.list(file.entries())) {
                    if (isChecked(entry.getName())) {
                        check(new ClassReader(file.getInputStream(entry)));
                    }
                }
            }
        }

        assertThat(problems).isEmpty();
    }

    private static boolean isChecked(String file) {
        return file.endsWith(".class") && !file.contains("/core5/") && !needsAbsentPool(file);
    }

    /** The pools are optional, and not on the class path of these tests. */
    private static boolean needsAbsentPool(String file) {
        return POOLS.entrySet().stream()
                .anyMatch(pool -> file.matches(".*/(DirectSource|ExhaustedPools)\\$" + pool.getKey() + "\\.class")
                        && !ClassUtils.isPresent(pool.getValue(), LOADER));
    }

    private void check(ClassReader reader) {
        String name = reader.getClassName();
        try {
            Class<?> type = load(name);
            for (Method method : type.getMethods()) {
                if (Modifier.isAbstract(method.getModifiers()) && !Modifier.isAbstract(type.getModifiers())) {
                    problems.add(name + " does not implement " + method);
                }
            }
            reader.accept(
                    new ClassVisitor(Opcodes.ASM9) {
                        @Override
                        public MethodVisitor visitMethod(
                                int access, String method, String descriptor, String signature, String[] exceptions) {
                            return new References(name);
                        }
                    },
                    ClassReader.SKIP_DEBUG);
        } catch (IllegalArgumentException | LinkageError missing) {
            problems.add(name + ": " + missing);
        }
    }

    private static Class<?> load(String internalName) {
        return ClassUtils.resolveClassName(internalName.replace('/', '.'), LOADER);
    }

    private static Stream<String> membersOf(Class<?> type) {
        Stream<String> inherited = Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(LinkageIT::membersOf)
                .filter(member -> !member.startsWith("<init>"));
        return Stream.of(
                        Stream.of(type.getDeclaredFields())
                                .map(field -> field.getName() + Type.getDescriptor(field.getType())),
                        Stream.of(type.getDeclaredMethods())
                                .map(method -> method.getName() + Type.getMethodDescriptor(method)),
                        Stream.of(type.getDeclaredConstructors())
                                .map(each -> "<init>" + Type.getConstructorDescriptor(each)),
                        type.isInterface() ? membersOf(Object.class) : Stream.<String>empty(),
                        inherited)
                .flatMap(members -> members);
    }

    private final class References extends MethodVisitor {

        private final String from;

        References(String from) {
            super(Opcodes.ASM9);
            this.from = from;
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            load(type);
        }

        @Override
        public void visitLdcInsn(Object value) {
            if (value instanceof Type type && type.getSort() == Type.OBJECT) {
                load(type.getInternalName());
            } else if (value instanceof Handle handle) {
                resolve(handle.getOwner(), handle.getName() + handle.getDesc());
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            resolve(owner, name + descriptor);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            resolve(owner, name + descriptor);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Stream.of(arguments).forEach(this::visitLdcInsn);
        }

        private void resolve(String owner, String member) {
            if (!owner.startsWith("java/")
                    && !needsAbsentPool(owner + ".class")
                    && membersOf(load(owner)).noneMatch(member::equals)) {
                problems.add(from + " uses " + owner + "." + member);
            }
        }
    }
}
