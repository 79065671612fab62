/**
 * One export job for each tenant, and a seed that runs once. The demo's nodes enable them with {@code sample.tenants}.
 */
@NullMarked
package io.omnipaxos.sample.tenants;

import org.jspecify.annotations.NullMarked;
