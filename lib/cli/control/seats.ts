/** The validator's side of `roundtable seats`: runs a request of the control socket through the page's seats API (P31). */
import * as z from "zod/mini";
import { missingIn, type Unready, type Vitals, whyNotReady } from "@/lib/cli/validator/readiness";
import { keyField, parse, seatField } from "@/lib/network/signaling/fields";
import { identityOf, inviteUrl } from "@/lib/page/state/joining/invite";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Missing } from "@/lib/validator/headless/attendance";
import type { Headless } from "@/lib/validator/headless/headless";
import { NodeError } from "@/lib/validator/session/node";
import { planHandOver, planVouch, type SeatList } from "@/lib/validator/session/seatsApi";

/** With `dryRun` the validator only describes the `effect`. With `expect` it acts only if the effect is still that text. */
const review = { dryRun: z.optional(z.boolean()), expect: z.optional(z.string()) };

const requestSchema = z.discriminatedUnion("action", [
  z.strictObject({ action: z.enum(["list", "stand-in"]) }),
  z.strictObject({
    action: z.literal("vouch"),
    signingKey: keyField,
    seat: z.optional(z.union([seatField, z.enum(["handover", "any"])])),
    ...review,
  }),
  z.strictObject({
    action: z.literal("hand-over"),
    successor: z.optional(z.union([keyField, z.literal("remove")])),
    ...review,
  }),
]);
export type SeatsRequest = z.output<typeof requestSchema>;

/** A validator of release 1.1.0 sends none of the optional fields. */
export interface SeatsState extends SeatList {
  /** The process that responds. */
  readonly self: { readonly seat: Seat | null; readonly signingKey: PublicKey | null; readonly mode: string };
  readonly missing?: readonly Missing[];
  /** The reasons why `/ready` answers 503. */
  readonly notReady?: readonly Unready[];
  /** The table's link, with a checkpoint once the validator set has changed (P34). */
  readonly link?: string;
  /** What a vouch or a handover commits the validator to, in sentences. */
  readonly effect?: string;
}

export type SeatsResponse = SeatsState | { readonly error: { readonly code: string; readonly detail: string } };

interface Controlled extends Pick<Headless, "api" | "session"> {
  vitals(): Vitals;
  /** Whether the process was started with --key. */
  readonly hasKeyFile: boolean;
  /** The server's origin, without a password. */
  readonly origin: string;
}

export async function respondTo(line: string, validator: Controlled): Promise<SeatsResponse> {
  try {
    const parsed = parse(requestSchema, JSON.parse(line));
    if (!parsed.ok) return { error: parsed.error };
    const request = parsed.value;
    const before = stateOf(validator);
    if (request.action === "vouch" || request.action === "hand-over")
      return { ...before, effect: await commit(request, validator) };
    if (request.action === "stand-in") await standIn(validator, before);
    // After `stand-in`, the process is still joining again, and has no list yet.
    return validator.api.seats.list() === null ? { ...before, self: selfOf(validator) } : stateOf(validator);
  } catch (fault) {
    const code = fault instanceof NodeError ? fault.code : fault instanceof SyntaxError ? "malformed" : "crash";
    return { error: { code, detail: fault instanceof Error ? fault.message : String(fault) } };
  }
}

/** Returns the effect. */
async function commit(
  request: Extract<SeatsRequest, { action: "vouch" | "hand-over" }>,
  { session }: Controlled,
): Promise<string> {
  const { view } = session.store.getState();
  const { effect, perform } =
    request.action === "vouch"
      ? planVouch(view, request.signingKey, request.seat)
      : planHandOver(view, request.successor);
  if ((request.expect ?? effect) !== effect)
    throw new NodeError("changed", `nothing was done, because the command would now have another effect: ${effect}`);
  if (!request.dryRun) await perform(session.seats);
  return effect;
}

async function standIn({ api, hasKeyFile }: Controlled, { self }: SeatsState): Promise<void> {
  // P32: a key that has lost its seat never asks for another.
  if (hasKeyFile && self.mode === "replaced")
    throw new NodeError(
      "replaced",
      "this key has lost its seat: start a newcomer with a new key file and a new folder",
    );
  // A newcomer would only lose its links by joining again.
  if (!(self.seat === null && self.mode === "standing-in")) await api.seats.standIn();
}

function stateOf(validator: Controlled): SeatsState {
  const list = validator.api.seats.list();
  if (list === null) throw new NodeError("not-started", "the table has not started yet");
  const vitals = validator.vitals();
  const state = validator.session.store.getState();
  const link = inviteUrl(validator.origin, state.roomCode, identityOf(state));
  return { ...list, link, self: selfOf(validator), missing: missingIn(vitals), notReady: whyNotReady(vitals) };
}

function selfOf({ session }: Controlled): SeatsState["self"] {
  const { self, view } = session.store.getState();
  const { seat, mode } = view;
  return { seat, signingKey: self?.signingKey ?? null, mode: mode.type === "observing" ? mode.why : mode.type };
}
