/**
 * The settings that client and server share.
 */
@NullMarked
package io.omnipaxos.http.settings;

import org.jspecify.annotations.NullMarked;
