/**
 * The only list of the optional features. The order of the list determines the order of effects, so the order is
 * covered by the rules version.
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
  // Sealing can release a withheld vote that finalizes a block. It comes before the entries below, because they must
  // see that block.
  SEALING,
  OPERATOR_REQUESTS,
  // Catch-up sync is not optional, but it is listed here because execution must see its result. The node first tries to
  // sync to its checkpoint, then to join by anchor, and then to download blocks.
  { onHandled: [pumpAncestry, pumpJoin, pumpSync] },
  EXECUTION,
];
