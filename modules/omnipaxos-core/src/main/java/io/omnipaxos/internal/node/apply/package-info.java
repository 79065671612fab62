/**
 * Applies committed log entries in order: deduplication, fencing, routing to services, and the snapshot format.
 *
 * <h2>Adding a service</h2>
 *
 * <p>Implement {@link io.omnipaxos.internal.node.apply.Service} in a new package below {@code internal.service}, with the next
 * id, and declare it as a bean in {@code OmniPaxosAutoConfiguration}. It writes through
 * {@code ServiceLog}, and so runs on nodes and in the test kit. All services share the applying thread.
 *
 * <p>A new format takes the next feature level. One release reads it, and the next one writes it, so no member needs to be
 * asked. A service names the level in {@code supportedLevel()}. Its state machine implements {@code FeatureLevelAware}, and
 * keeps its earlier behavior and snapshot format below that level.
 *
 * <h2>Formats</h2>
 *
 * <ul>
 *   <li>Service id 0 raises the feature level (a 32-bit number), 1 is the application's state machine, 2 the maps, 3
 *       the run records, 4 the sessions, and 127 a fenced command.
 *   <li>A plain command is for the default state machine: the application's, or else the maps. One in the maps'
 *       format stays with the maps when an application adds a state machine.
 *   <li>An addressed command has entry kind 4, from level 2. Its token field holds a set sign bit, 7 bits of service
 *       id and 56 bits of token, so custom storages and transports need no change.
 *   <li>A fenced command has the service id byte, a 16-bit count, the 64-bit tokens with the innermost first, and the
 *       service's payload. From level 4, a negative number after a lock's token identifies its acquisition.
 *   <li>A snapshot at level 1 has the byte 1, the newest token, the command identities, and the bytes of the default
 *       state machine.
 *   <li>A snapshot from level 2 has the byte 2, the newest token, the command identities, the 32-bit level, and one
 *       byte for the number of sections. A section is an id byte and chunks, each after its 32-bit length. A length
 *       of 0 ends it.
 * </ul>
 *
 * <p>The command identities serve deduplication. They take 28 bytes for each storage that ever proposed a command,
 * and 8 for each command in flight. Former storages are never removed, because releases that remove them and releases
 * that do not could diverge. A node with a storage in memory has a new one at each start, so a thousand starts add 28
 * kB.
 */
@NullMarked
package io.omnipaxos.internal.node.apply;

import org.jspecify.annotations.NullMarked;
