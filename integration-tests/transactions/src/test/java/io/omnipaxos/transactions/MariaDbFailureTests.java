package io.omnipaxos.transactions;

import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The {@link FailureSweep} of each stack on MariaDB. */
@Tag("long")
@ExtendWith(Silence.class)
class MariaDbFailureTests {

    @RegisterExtension
    static final Database DATABASE = new Database(Database.Product.MARIADB);

    static Stream<Stack> stacks() {
        return Stacks.on(Database.Product.MARIADB);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("stacks")
    @Execution(ExecutionMode.CONCURRENT)
    void noFailedCallDoesMoreHarmThanInPlainSpring(Stack stack) throws SQLException {
        FailureSweep.verify(stack, DATABASE);
    }
}
