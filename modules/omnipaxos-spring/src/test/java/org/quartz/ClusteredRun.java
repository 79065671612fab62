package org.quartz;

/** A run of a job whose store is shared by several nodes. */
public class ClusteredRun implements JobExecutionContext {

    public Scheduler getScheduler() {
        return new Scheduler();
    }

    public static class Scheduler {
        public MetaData getMetaData() {
            return new MetaData();
        }
    }

    public static class MetaData {
        public boolean isJobStoreClustered() {
            return true;
        }
    }
}
