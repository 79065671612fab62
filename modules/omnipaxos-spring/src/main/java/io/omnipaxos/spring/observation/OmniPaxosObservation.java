package io.omnipaxos.spring.observation;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.docs.ObservationDocumentation;

/** The observations of this library, with their names and keys. */
public enum OmniPaxosObservation implements ObservationDocumentation {

    /** An append to the replicated log made on this node, from the call until its outcome is known here. */
    APPEND {
        @Override
        public Class<AppendObservationConvention> getDefaultConvention() {
            return AppendObservationConvention.class;
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return AppendLowKeys.values();
        }

        @Override
        public KeyName[] getHighCardinalityKeyNames() {
            return AppendHighKeys.values();
        }
    },

    /** One call of a method with {@code @OnLeaderElected}, {@code @OnLeaderRevoked} or {@code @OnLeaderChanged}. */
    CALLBACK {
        @Override
        public Class<CallbackObservationConvention> getDefaultConvention() {
            return CallbackObservationConvention.class;
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return CallbackLowKeys.values();
        }

        @Override
        public KeyName[] getHighCardinalityKeyNames() {
            return CallbackHighKeys.values();
        }
    },

    /** A handover on the outgoing leader, from when it stops admitting work until its leadership ends. */
    HANDOVER {
        @Override
        public Class<HandoverObservationConvention> getDefaultConvention() {
            return HandoverObservationConvention.class;
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return HandoverLowKeys.values();
        }

        @Override
        public KeyName[] getHighCardinalityKeyNames() {
            return HandoverHighKeys.values();
        }
    },

    /** One call of an {@code @Exclusive} method, including the wait for its lock. */
    EXCLUSIVE {
        @Override
        public Class<ExclusiveObservationConvention> getDefaultConvention() {
            return ExclusiveObservationConvention.class;
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return ExclusiveLowKeys.values();
        }
    },

    /** The wait of an {@code @Exclusive} method for its lock, whatever its outcome. */
    EXCLUSIVE_WAIT {
        @Override
        public String getName() {
            return "omnipaxos.exclusive.wait";
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return new KeyName[] {ExclusiveLowKeys.METHOD};
        }
    };

    @Override
    public String getPrefix() {
        return "omnipaxos";
    }

    /** Low-cardinality keys of an append, for metrics and traces. */
    public enum AppendLowKeys implements KeyName {
        /**
         * The outcome: committed; no_leader, overloaded, too_large, stale_token or unknown, as defined by
         * {@link io.omnipaxos.node.AppendException.Outcome}; rejected if its leader-only work had already ended; or
         * none while it is pending.
         */
        OUTCOME {
            @Override
            public String asString() {
                return "outcome";
            }
        }
    }

    /** High-cardinality keys of an append, for traces only. */
    public enum AppendHighKeys implements KeyName {
        /** The length of the command. */
        BYTES {
            @Override
            public String asString() {
                return "bytes";
            }
        },
        /** The log index, or none if the append was not committed. */
        INDEX {
            @Override
            public String asString() {
                return "index";
            }
        }
    }

    /** Low-cardinality keys of a callback, for metrics and traces. */
    public enum CallbackLowKeys implements KeyName {
        /** elected, revoked or changed. */
        CALLBACK {
            @Override
            public String asString() {
                return "callback";
            }
        },
        /** success, or failure if it threw; none while it runs. */
        OUTCOME {
            @Override
            public String asString() {
                return "outcome";
            }
        }
    }

    /** High-cardinality keys of a callback, for traces only. */
    public enum CallbackHighKeys implements KeyName {
        /** Class and name of the method. */
        METHOD {
            @Override
            public String asString() {
                return "method";
            }
        }
    }

    /** Low-cardinality keys of an exclusive call, for metrics and traces. Neither includes the lock key. */
    public enum ExclusiveLowKeys implements KeyName {
        /** Class and name of the method. */
        METHOD {
            @Override
            public String asString() {
                return "method";
            }
        },
        /** success, failure, cancelled or lost; taken or unavailable if the method did not run; none while it runs. */
        OUTCOME {
            @Override
            public String asString() {
                return "outcome";
            }
        }
    }

    /** Low-cardinality keys of a handover, for metrics and traces. */
    public enum HandoverLowKeys implements KeyName {
        /** in_time, or late if work or callbacks exceeded their timeouts; none while it runs. */
        OUTCOME {
            @Override
            public String asString() {
                return "outcome";
            }
        }
    }

    /** High-cardinality keys of a handover, for traces only. */
    public enum HandoverHighKeys implements KeyName {
        /** The pid of the node that is asked to take over, or none. */
        SUCCESSOR {
            @Override
            public String asString() {
                return "successor";
            }
        },
        /** A human-readable reason for the handover. */
        REASON {
            @Override
            public String asString() {
                return "reason";
            }
        }
    }
}
