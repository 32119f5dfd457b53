/**
 * The only list of the validator's optional features. Their hooks run in this order, which determines the order of the
 * state machine's effects. If you reorder the list, increase the state machine's rules version (see README.md).
 */
import { EXECUTION } from "@/lib/validator/machine/execution/feature";
import { OPERATOR_REQUESTS, SEAT_REQUESTS } from "@/lib/validator/machine/requests/feature";
import { SEALING } from "@/lib/validator/machine/sealing/feature";
import type { Feature } from "@/lib/validator/machine/state/context";
import { pumpSync } from "@/lib/validator/machine/sync/catchUp";
import { pumpAncestry } from "@/lib/validator/machine/sync/checkpoint";
import { pumpJoin } from "@/lib/validator/machine/sync/join";

export const FEATURES: readonly Feature[] = [
  SEAT_REQUESTS,
  // `SEALING` (encrypted transactions) can delay a vote and pass it on later, and that vote can finalize a block. The
  // entries below must see the finalized block, so `SEALING` runs before them.
  SEALING,
  OPERATOR_REQUESTS,
  // Catch-up sync is not an optional feature. It is listed here because it must update the sync state before
  // `EXECUTION` reads that state. The three hooks sync to the trusted checkpoint (`pumpAncestry`), skip ahead to a
  // recent block (`pumpJoin`), and download the remaining blocks (`pumpSync`).
  { onHandled: [pumpAncestry, pumpJoin, pumpSync] },
  EXECUTION,
];
