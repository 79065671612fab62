/** What the built-in services share with the code that applies and reads them. Not API. */
@NullMarked
package io.omnipaxos.internal.service;

import org.jspecify.annotations.NullMarked;
