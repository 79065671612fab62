package io.omnipaxos.internal.spring.reflection;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/** The calls, field accesses and type instructions of a compiled class. Names and descriptors are those of the class file. */
public record Bytecode(List<String> annotations, List<MethodCode> methods) {

    public record MethodCode(int access, String name, String descriptor, List<String> annotations, List<Use> uses) {}

    /**
     * An instruction that refers to a class or one of its members.
     *
     * @param opcode for a method reference or lambda, the tag of its handle instead
     * @param ofInterface whether the instruction refers to a method of an interface
     * @param site for a method reference or lambda, the descriptor of the values that it captures; otherwise empty
     */
    public record Use(
            Kind kind, int opcode, String owner, String name, String descriptor, boolean ofInterface, String site) {}

    public enum Kind {
        CALL,
        REFERENCE,
        FIELD,
        TYPE
    }

    /** Returns empty if the class is missing or unreadable, for example because it is for a newer Java. */
    public static Optional<Bytecode> read(Function<String, @Nullable InputStream> resources, String className) {
        Bytecode code = new Bytecode(new ArrayList<>(), new ArrayList<>());
        try (InputStream bytes = resources.apply(className + ".class")) {
            if (bytes == null) {
                return Optional.empty();
            }
            new ClassReader(bytes).accept(code.visitor(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return Optional.of(code);
        } catch (IOException | RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    private ClassVisitor visitor() {
        return new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                annotations.add(annotation);
                return null;
            }

            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String types, @Nullable String signature, String @Nullable [] thrown) {
                MethodCode method = new MethodCode(access, name, types, new ArrayList<>(), new ArrayList<>());
                methods.add(method);
                return new Uses(method);
            }
        };
    }

    private static final class Uses extends MethodVisitor {

        private final MethodCode method;

        Uses(MethodCode method) {
            super(SpringAsmInfo.ASM_VERSION);
            this.method = method;
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
            method.annotations().add(annotation);
            return null;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String types, boolean ofInterface) {
            method.uses().add(new Use(Kind.CALL, opcode, owner, name, types, ofInterface, ""));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String site, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle to) {
                    Use use = new Use(
                            Kind.REFERENCE,
                            to.getTag(),
                            to.getOwner(),
                            to.getName(),
                            to.getDesc(),
                            to.isInterface(),
                            site);
                    method.uses().add(use);
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            method.uses().add(new Use(Kind.FIELD, opcode, owner, name, type, false, ""));
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            method.uses().add(new Use(Kind.TYPE, opcode, type, "", "", false, ""));
        }
    }
}
