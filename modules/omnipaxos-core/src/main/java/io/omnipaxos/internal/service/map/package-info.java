/**
 * The replicated maps as a service: their commands, state and snapshot section.
 */
@NullMarked
package io.omnipaxos.internal.service.map;

import org.jspecify.annotations.NullMarked;
