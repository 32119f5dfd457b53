/**
 * The messages with which a page injects faults into the validators of a devnet. Only `roundtable devnet` serves this
 * endpoint (extras/devnet/cli/control.ts).
 */
import * as z from "zod/mini";
import { countField, seatField } from "@/lib/network/signaling/fields";
import type { StoredRound } from "@/lib/scenarios/driver/rounds";
import { LIES, WITHHELD } from "@/lib/trace/fault";
import type { RecentTransactions } from "@/lib/trace/recent";
import type { TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

const hexField = z.string().check(z.regex(/^(?:[0-9a-f]{2})*$/));

/** The validator checks the ranges. The devnet limits the number of liars. */
export const faultSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("pause") }),
  z.object({
    type: z.literal("withhold"),
    what: z.enum(WITHHELD),
    rounds: z.nullable(z.number()),
    from: z.exactOptional(countField),
  }),
  z.object({ type: z.literal("delay"), delayMs: z.number() }),
  z.object({ type: z.literal("loss"), percent: z.number() }),
  z.object({ type: z.literal("cut"), seats: z.readonly(z.array(z.number())), observers: z.exactOptional(z.boolean()) }),
  z.object({ type: z.literal("funnel"), to: z.number() }),
  z.object({
    type: z.literal("lie"),
    how: z.enum(LIES),
    namespace: z.exactOptional(z.number()),
    address: z.exactOptional(z.string()),
  }),
]);

const orderSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("list"), views: z.optional(z.boolean()) }),
  z.strictObject({ type: z.literal("inject"), seat: seatField, fault: faultSchema, forMs: z.number() }),
  z.strictObject({ type: z.literal("heal"), seat: seatField, id: countField }),
  z.strictObject({ type: z.literal("healAll") }),
  /** These two are for the scenarios of the lab, and `submit` also for `roundtable/devnet`. */
  z.strictObject({
    type: z.literal("submit"),
    seat: seatField,
    payload: hexField,
    namespace: z.optional(z.number()),
    salt: z.optional(hexField),
  }),
  z.strictObject({ type: z.literal("restart"), seat: seatField }),
  /** These four are for `roundtable/devnet`. */
  z.strictObject({ type: z.literal("exitIdle"), seat: seatField }),
  z.strictObject({ type: z.literal("transaction"), seat: seatField, id: z.string() }),
  z.strictObject({ type: z.literal("block"), seat: seatField, height: countField }),
  z.strictObject({ type: z.literal("recent"), seat: seatField }),
]);
export type Order = z.output<typeof orderSchema>;

/** `POST /api/devnet`. The secret is in the body, so that it appears in no access log. */
export const controlSchema = z.strictObject({ secret: z.string(), order: orderSchema });

const activeSchema = z.object({
  id: countField,
  seat: seatField,
  fault: faultSchema,
  sinceMs: z.number(),
  untilMs: z.number(),
});

/** How long a client keeps trying to end faults while the devnet, or the process of its validators, restarts. */
export const RESTART_MS = 30_000;

/** The response: the state of the validators after the order. */
export const outcomeSchema = z.object({
  seats: z.array(seatField),
  /** Oldest first. */
  faults: z.array(activeSchema),
  /** The seats whose lie has ended, and that have not voted since. */
  recovering: z.optional(z.array(seatField)),
  /** The fault that the order has injected. */
  injected: z.optional(activeSchema),
  /** The number of faults that the order has ended. */
  healed: z.optional(countField),
  /** The transaction that the order has submitted. */
  sent: z.optional(z.object({ seat: seatField, id: z.string(), duplicate: z.boolean() })),
  /** The state of the transaction that the order names. */
  transaction: z.optional(z.custom<TxStatus>()),
  /** True if the devnet has made that transaction itself: a request for a block, or a message of the bridge. */
  isRoutine: z.optional(z.boolean()),
  /** The ID of the final block at the height that the order names; null if the validator has none. */
  blockId: z.optional(z.nullable(z.string())),
  /** The round of that block. */
  round: z.optional(z.custom<StoredRound | null>()),
  /** The transactions of the validator that the order names. */
  recent: z.optional(z.custom<RecentTransactions>()),
  /** The validators' views by seat, if the order asks for them. They come from the same program as the page. */
  views: z.optional(z.array(z.tuple([seatField, z.custom<View>()]))),
  /** Why a validator has refused the order. */
  refused: z.optional(z.object({ code: z.string(), detail: z.string() })),
});
export type Outcome = z.output<typeof outcomeSchema>;
