/** The one list of the optional features. Their order decides the order of effects, so it belongs to the rules version. */
import { EXECUTION } from "@/lib/validator/machine/execution/feature";
import { OPERATOR_REQUESTS, SEAT_REQUESTS } from "@/lib/validator/machine/requests/feature";
import { SEALING } from "@/lib/validator/machine/sealing/feature";
import type { Feature } from "@/lib/validator/machine/state/context";
import { pumpSync } from "@/lib/validator/machine/sync/catchUp";
import { pumpAncestry } from "@/lib/validator/machine/sync/checkpoint";
import { pumpJoin } from "@/lib/validator/machine/sync/join";

export const FEATURES: readonly Feature[] = [
  SEAT_REQUESTS,
  // Sealing can release a vote that makes a block final, and the entries below must see that block.
  SEALING,
  OPERATOR_REQUESTS,
  // Catching up is not optional, but execution must see its result. A checkpoint comes before an anchor, and an anchor before blocks.
  { onHandled: [pumpAncestry, pumpJoin, pumpSync] },
  EXECUTION,
];
