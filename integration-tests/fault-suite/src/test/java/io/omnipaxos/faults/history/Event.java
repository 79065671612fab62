package io.omnipaxos.faults.history;

/**
 * An operation that took effect at some instant between two readings of {@link System#nanoTime()}. The processes of one
 * Linux machine share that clock.
 *
 * @param source the node and the number of its start, as in {@code node2.5}, or {@code suite}
 * @param subject contains no spaces
 */
public record Event(String source, Kind kind, String subject, long value, long start, long end) {

    public enum Kind {
        /** The source held a leadership, name or lock. The value is the fencing token. */
        HOLD,
        /** A cron job started. The value is the scheduled time in epoch seconds, or milliseconds for a key. */
        CRON,
        /** The increment of a map entry to this value was acknowledged. */
        WRITE,
        /** A linearizable read of a map entry returned this value. */
        READ,
        /** A transaction is about to set the SQL counter to this value. */
        COUNT_ATTEMPT,
        /** A transaction that set the SQL counter to this value was committed. */
        COUNT,
        /** The transactional job began to work for this time, in epoch seconds. */
        JOB_ATTEMPT,
        /** The transaction of the job for this time was committed. */
        JOB_COMMIT,
        /** The job's record reports that this time has failed, and is not started again. */
        JOB_FAILURE,
        /** The job's record has no unfinished time before the subject. The value counts all missed and skipped times. */
        JOB_SETTLED,
        /** A job started the time of the value. The subject is {@code job@token}. */
        JOB_TOKEN,
        /** The job's history lists this time as missed or skipped. The subject is {@code job@reason}. */
        JOB_PASSED,
        /** The job's history lists a run for this time that did not succeed. The subject is {@code job@outcome}. */
        JOB_UNSUCCESSFUL,
        /** A node that declares the job shows it as overdue since this time. */
        JOB_OVERDUE,
        /** The key catalog begins at this instant, which is the value in epoch milliseconds. */
        KEYS_ORIGIN,
        /** A key supplier returned the catalog as of this time. */
        KEYS_LISTED,
        /** A process ran this many keys of a job at once, which is more than before. */
        KEYS_RUNNING,
        /** Of the keys that have a name or record on the source, the subject was removed first, at this time. */
        KEY_REMAINS,
        /** The history of a transactional key lists a successful run for this time. */
        KEY_SUCCEEDED,
        /** At the end of the run, the database had a row with this time of a key. */
        KEY_ROW,
        /** The suite read the rows of the keys. */
        KEY_ROWS_READ,
        /** A node started with code that has this {@code @RunOnce} id. */
        ONCE_DECLARED,
        /** The work of an id began. */
        ONCE_BEGIN,
        /** The work of an id is about to return normally. */
        ONCE_DONE,
        /** A node continued after a call that waits for the id. */
        ONCE_PASSED,
        /** The run for this time began to hang. */
        HANG,
        /** The transaction of the hung run for this time has ended. */
        HANG_END,
        /** A job ran on a {@code virtual} or {@code platform} thread. The value is the Java version. */
        THREADS,
        /** At the end of the run or of a hang, the database had a row with this value of the counter, or this time of a job. */
        ROW,
        /** The counter's total at the same instant as the rows. */
        TOTAL,
        /** The run has the application's work that the subject selects. */
        WORK_SELECTED,
        /** The method of a job began. The value of this and the following kinds is the scheduled time in epoch seconds. */
        WORK_BEGIN,
        /** The call that began at the start of this event returned. Its transaction may not have committed yet. */
        WORK_RETURNED,
        /** The call that began at the start of this event threw. */
        WORK_THREW,
        /** A loop caught the failure of an item. The subject is {@code job@item:cause}. */
        WORK_DROPPED,
        /** Another system received a message of the outbox. The subject is {@code job@item}. */
        WORK_SENT,
        /** A job is about to execute its slow statement. */
        WORK_SLOW,
        /** The run record, or the caller of a locked method, reports {@code job@outcome}. */
        WORK_OUTCOME,
        /** At the end of the run, the application's table had the rows {@code job@item,item}. */
        WORK_ROWS,
        /** The suite read the application's table. */
        WORK_ROWS_READ,
        /** The fault of the subject struck during the runs for this time. */
        WORK_STRUCK,
        /** Each job must finish this time or a later one. */
        WORK_DUE,
        /** No fault has affected the work that was reported before this event. */
        WORK_CALM,
        /** The server session of the subject had the same open transaction throughout this event. */
        SESSION_LEFT,
        /** A thread entered the method of the outbox relay that the subject names. */
        RELAY_ENTERED,
        /** A thread is about to leave that method. */
        RELAY_LEFT,
        /** A relay read this many rows at the start of this event, and has committed their delivery. */
        RELAY_COMMITTED,
        /** A lock, name, run or task of the shop's bystanders has begun. The value is the time in epoch milliseconds. */
        ACTIVITY_BEGUN,
        /** The same has ended. */
        ACTIVITY_ENDED,
        /** The append of the source's command with this number was acknowledged. */
        ACKNOWLEDGED,
        /** The same was refused with an outcome that says that it is not in the log. */
        REFUSED,
        /** At the end of the run, a node had applied the commands from {@code writer@number} to the number of the value. */
        APPLIED,
        /** A node applied the subject's command with this number a second time. */
        APPLIED_AGAIN,
        /** The digest of the commands that a node had applied up to the index of the subject. */
        DIGEST,
        /** A node's configuration had the pids of the subject, as in {@code [1,2,3]}. */
        MEMBERS,
        /** A node's storage had this many bytes. */
        DISK,
        /** A node has reached the state that the subject names. */
        STATE,
        /** The suite began to inject a fault. */
        FAULT,
        /** From this instant, the transactional workloads must make progress. */
        TRANSACTIONS_DUE,
        /** From this instant, the jobs with a timeout must make progress. */
        TIMEOUTS_DUE,
        /** From this instant, the jobs that differ between nodes must make progress. */
        JOBS_DUE,
        /** From this instant, the keyed jobs must make progress. */
        KEYS_DUE,
        /** From this instant, each of the comma-separated nodes of the subject must append a command. */
        APPENDS_DUE,
        /** From this instant, the basic workloads and the comma-separated nodes of the subject must make progress. */
        PROGRESS_DUE,
        /** All times before the value must be accounted for. */
        ACCOUNTS_DUE,
        /** The database was restored, and the replicas had time to notice it. */
        RESTORE,
        /** The number of primary key columns that a table had after a restore. */
        KEY
    }

    static Event parse(String line) {
        String[] fields = line.split(" ");
        return new Event(
                fields[0],
                Kind.valueOf(fields[1]),
                fields[2],
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5]));
    }

    String toLine() {
        return source + " " + kind + " " + subject + " " + value + " " + start + " " + end + "\n";
    }

    /** Returns the subject without its {@link #detail}. */
    public String job() {
        int separator = subject.indexOf('@');
        return separator < 0 ? subject : subject.substring(0, separator);
    }

    /** Returns the second part of a subject of the form {@code job@detail}. */
    public String detail() {
        return subject.substring(subject.indexOf('@') + 1);
    }

    /** Returns the source without the number of its start. */
    public String node() {
        return source.split("\\.")[0];
    }

    public boolean isFrom(String node) {
        return source.startsWith(node + ".");
    }
}
