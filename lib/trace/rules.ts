/**
 * The version of the rules by which a validator decides. Whoever opens a recording verifies it with their own code; if
 * its rules differ, a different result says nothing about the recording.
 */

/** Rises once for a release in which a validator answers the same inputs differently. */
export const RULES_VERSION = 39;

/** The version of recordings that do not name one. */
export const RULES_FIRST = 1;
