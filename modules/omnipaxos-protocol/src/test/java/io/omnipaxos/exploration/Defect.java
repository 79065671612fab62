package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;

/** Falsifies the effects of a replica, so that a test can show that a check fails. */
interface Defect {

    Defect NONE = (node, effects) -> effects;

    Effects distort(Node node, Effects effects);
}
