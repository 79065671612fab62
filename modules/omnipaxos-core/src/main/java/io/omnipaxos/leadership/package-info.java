/** The leadership API for applications: the current leader, admission of leader-only work, and fencing tokens. */
@NullMarked
package io.omnipaxos.leadership;

import org.jspecify.annotations.NullMarked;
