/**
 * The contract that every store must satisfy, as named checks that throw on failure. The checks need no test runner.
 * Vitest runs them on the stores in memory, in Node's IndexedDB and in files, and a page can run them on the IndexedDB
 * of a real browser.
 */

import { chainChecks } from "./chain";
import type { Check } from "./check";
import { poolChecks } from "./pool";
import { prunedChecks } from "./pruned";
import { requestChecks } from "./requests";
import { sharingChecks } from "./sharing";
import { skippedChecks } from "./skipped";
import { votingChecks } from "./voting";

export const CONTRACT: readonly Check[] = [
  ...votingChecks,
  ...chainChecks,
  ...skippedChecks,
  ...prunedChecks,
  ...poolChecks,
  ...requestChecks,
  ...sharingChecks,
];
