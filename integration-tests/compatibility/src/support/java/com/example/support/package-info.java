/** Starts the programs' nodes and records their effects. It is compiled against each release, together with its programs. */
package com.example.support;
