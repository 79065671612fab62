package io.omnipaxos.internal.fencing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.AggregatedBatchUpdateException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ParameterizedPreparedStatementSetter;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.core.PreparedStatementCreator;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;
import org.springframework.jdbc.core.SqlProvider;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.jdbc.support.KeyHolder;

/**
 * Passes its statements through {@link SingleStatements}. It overrides the methods to which the others delegate, and is a subclass
 * because a generated proxy would not exist in a native image.
 */
class FencedJdbcTemplate extends JdbcTemplate {

    /** Null for the copy that executes a statement in its transaction. */
    private final @Nullable SingleStatements statements;

    private FencedJdbcTemplate(JdbcTemplate original, DataSource source, @Nullable SingleStatements statements) {
        super(source, original.isLazyInit() || statements == null);
        setExceptionTranslator(original.getExceptionTranslator());
        setIgnoreWarnings(original.isIgnoreWarnings());
        setFetchSize(original.getFetchSize());
        setMaxRows(original.getMaxRows());
        setQueryTimeout(original.getQueryTimeout());
        setSkipResultsProcessing(original.isSkipResultsProcessing());
        setSkipUndeclaredResults(original.isSkipUndeclaredResults());
        setResultsMapCaseInsensitive(original.isResultsMapCaseInsensitive());
        this.statements = statements;
    }

    /** Leaves a subclass alone, and a template on a single connection, whose transactions the application may manage itself. */
    static Object inPlaceOf(String name, Object bean) {
        DataSource source = bean.getClass() == JdbcTemplate.class ? ((JdbcTemplate) bean).getDataSource() : null;
        return source == null || source instanceof SmartDataSource
                ? bean
                : new FencedJdbcTemplate((JdbcTemplate) bean, source, new SingleStatements(name, source));
    }

    @Override
    public void execute(String sql) {
        if (needsTransaction(sql)) {
            write(copy -> {
                copy.execute(sql);
                return true;
            });
        } else {
            super.execute(sql);
        }
    }

    @Override
    public <T extends @Nullable Object> T execute(String sql, PreparedStatementCallback<T> action) {
        return needsTransaction(sql) ? write(copy -> copy.execute(sql, action)) : super.execute(sql, action);
    }

    @Override
    public <T extends @Nullable Object> T execute(
            PreparedStatementCreator creator, PreparedStatementCallback<T> action) {
        return needsTransaction(sqlOf(creator))
                ? write(copy -> copy.execute(creator, action))
                : super.execute(creator, action);
    }

    @Override
    public <T extends @Nullable Object> T query(String sql, ResultSetExtractor<T> extractor) {
        return needsTransaction(sql, extractor)
                ? write(copy -> copy.query(sql, extractor))
                : super.query(sql, extractor);
    }

    @Override
    public <T extends @Nullable Object> T query(
            PreparedStatementCreator creator,
            @Nullable PreparedStatementSetter setter,
            ResultSetExtractor<T> extractor) {
        return needsTransaction(Objects.requireNonNullElse(sqlOf(creator), "select"), extractor)
                ? write(copy -> copy.query(creator, setter, extractor))
                : super.query(creator, setter, extractor);
    }

    @Override
    public int update(String sql) {
        return needsTransaction(sql) ? write(copy -> copy.update(sql)) : super.update(sql);
    }

    @Override
    protected int update(PreparedStatementCreator creator, @Nullable PreparedStatementSetter setter) {
        return needsTransaction(sqlOf(creator))
                ? write(copy -> copy.update(creator, setter))
                : super.update(creator, setter);
    }

    @Override
    public int update(PreparedStatementCreator creator, KeyHolder keys) {
        return needsTransaction(sqlOf(creator))
                ? write(copy -> copy.update(creator, keys))
                : super.update(creator, keys);
    }

    @Override
    public int[] batchUpdate(String... sql) {
        return Arrays.stream(sql).allMatch(this::needsTransaction)
                ? write(copy -> copy.batchUpdate(sql))
                : super.batchUpdate(sql);
    }

    /** Each chunk commits by itself, as with auto-commit, so that a failure keeps the earlier ones. */
    @Override
    @SuppressWarnings("deprecation") // Applications can still call it.
    public <T> int[][] batchUpdate(
            String sql, Collection<T> items, int batchSize, ParameterizedPreparedStatementSetter<T> setter) {
        if (batchSize < 1 || !needsTransaction(sql)) {
            return super.batchUpdate(sql, items, batchSize, setter);
        }
        List<T> all = new ArrayList<>(items);
        List<int[]> counts = new ArrayList<>();
        try {
            for (int start = 0; start < all.size(); start += batchSize) {
                List<T> chunk = all.subList(start, start + Math.min(batchSize, all.size() - start));
                counts.addAll(List.of(super.batchUpdate(sql, chunk, batchSize, setter)));
            }
        } catch (DataAccessException failure) {
            if (failure.getCause() instanceof AggregatedBatchUpdateException batch) {
                throw translateException(
                        "PreparedStatementCallback",
                        sql,
                        new AggregatedBatchUpdateException(counts.toArray(int[][]::new), batch.getOriginalException()));
            }
            throw failure;
        }
        return counts.toArray(int[][]::new);
    }

    private static @Nullable String sqlOf(PreparedStatementCreator creator) {
        return creator instanceof SqlProvider provider ? provider.getSql() : null;
    }

    private boolean needsTransaction(@Nullable String sql) {
        return statements != null && statements.prepare(getDataSource(), sql);
    }

    /** A callback that processes the returned rows expects the write to have committed, and could wait for its locks. */
    private boolean needsTransaction(String sql, ResultSetExtractor<?> extractor) {
        boolean writes = needsTransaction(sql);
        if (writes && !(extractor instanceof RowMapperResultSetExtractor)) {
            Objects.requireNonNull(statements).checkLeases();
            return false;
        }
        return writes;
    }

    private <T extends @Nullable Object> T write(Function<FencedJdbcTemplate, T> statement) {
        return Objects.requireNonNull(statements)
                .write(connection -> statement.apply(
                        new FencedJdbcTemplate(this, new SingleConnectionDataSource(connection, true), null)));
    }
}
