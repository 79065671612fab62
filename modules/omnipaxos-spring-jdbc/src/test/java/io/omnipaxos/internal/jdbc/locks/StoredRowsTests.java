package io.omnipaxos.internal.jdbc.locks;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.SelectableConsumer;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.junit.jupiter.api.Test;

class StoredRowsTests {

    @Test
    void connectionWhoseAutoCommitCannotBeRestoredIsDiscarded() throws SQLException {
        Connection ofDriver = mock();
        Connection connection = mock();
        given(connection.getAutoCommit()).willReturn(true);
        given(connection.unwrap(Connection.class)).willReturn(ofDriver);
        willThrow(new SQLException("failed")).given(connection).setAutoCommit(true);
        SelectableMapping column = mock();
        given(column.isLob()).willReturn(true);
        EntityPersister type = mock();
        given(type.forEachSelectable(any())).willAnswer(call -> {
            call.<SelectableConsumer>getArgument(0).accept(0, column);
            return 1;
        });

        try (StoredRows rows = new StoredRows(mock(SessionImplementor.class, RETURNS_DEEP_STUBS), connection)) {
            rows.beginFor(List.of(type));
        }

        verify(ofDriver).close();
    }
}
