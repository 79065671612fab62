/** Programs that follow the manual of release 0.4.0. Their expectations must hold for every later release. */
package com.example.release040;
