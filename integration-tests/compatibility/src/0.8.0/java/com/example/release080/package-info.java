/** Programs that use what release 0.8.0 added. Their expectations must hold for every later release. */
package com.example.release080;
