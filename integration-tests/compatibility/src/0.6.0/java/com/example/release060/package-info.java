/** Programs that use what release 0.6.0 added. Their expectations must hold for every later release. */
package com.example.release060;
