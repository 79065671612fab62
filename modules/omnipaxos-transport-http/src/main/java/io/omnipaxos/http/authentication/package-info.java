/**
 * Peer authentication: signatures, replay protection and mutual TLS.
 *
 * <h2>Signatures</h2>
 *
 * <p>A signature is the HMAC-SHA256 of the following fields, keyed with the UTF-8 bytes of the secret, in
 * hexadecimal. During secret rotation there are two, separated by a comma. Texts are UTF-8 and follow their length,
 * and absent ones are empty.
 *
 * <ul>
 *   <li>The text {@code omnipaxos request} or {@code omnipaxos answer} (2-byte length).
 *   <li>The request's sender and receiver, which is 0 if there is none (8 bytes each).
 *   <li>The request's boot (2-byte length).
 *   <li>The request's counter (8 bytes).
 *   <li>The request's session and lane (2-byte length each).
 *   <li>The status, which is 0 in a request (4 bytes).
 *   <li>The session that a response assigns (2-byte length).
 *   <li>The advertised URL of the request, and then that of the response (4-byte length each).
 *   <li>The body (4-byte length).
 * </ul>
 *
 * <p>A reversed stream has its own key for each secret: the ASCII bytes of the signature of an empty response to its upgrade
 * request, with status 101 and the protocol's name as the session. That signature is never sent. A frame's signature is the
 * binary HMAC-SHA256 of its position, its counter (8 bytes each) and its body.
 */
@NullMarked
package io.omnipaxos.http.authentication;

import org.jspecify.annotations.NullMarked;
