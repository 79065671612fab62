/** A web shop with the default settings of embedded mode, its customers, and the rules for its jobs. */
package io.omnipaxos.faults.shop;
