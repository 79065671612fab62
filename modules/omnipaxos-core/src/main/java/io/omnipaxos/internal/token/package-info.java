/** What scheduled jobs need to know and change about tokens, beyond the API of a leadership. */
@NullMarked
package io.omnipaxos.internal.token;

import org.jspecify.annotations.NullMarked;
