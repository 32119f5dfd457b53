/** The validator's side of the commands `seats`, `amend` and `revive`: responds to a request of the control socket. */
import * as z from "zod/mini";
import type { Missing } from "@/extras/headless/attendance";
import {
  missingIn,
  stuckDetail,
  stuckIn,
  type Unready,
  type Vitals,
  whyNotReady,
} from "@/extras/headless/cli/validator/readiness";
import type { Headless } from "@/extras/headless/headless";
import { messageOf } from "@/lib/base/messageOf";
import { NodeError } from "@/lib/client/nodeError";
import { keyField, parse, seatField } from "@/lib/network/signaling/fields";
import { identityOf, inviteUrl } from "@/lib/page/state/joining/invite";
import type { Height, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Motion } from "@/lib/protocol/chain/standing";
import { amendableValues } from "@/lib/trace/paramChanges";
import { describeRequest, motionLines, revivalOutlook } from "@/lib/trace/texts/requestText";
import type { RequestView, StuckView } from "@/lib/trace/trace";
import { planHandOver, planVouch, type SeatList, seatListOf, tableOf } from "@/lib/validator/session/seatsApi";
import { paramsIn } from "@/lib/validator/session/state";
import { type NamedMotion, planAmendment, planRemoval, planRevival, requestNamed } from "./requests";

/** With `dryRun` the validator only describes the `effect`. With `expect` it acts only if the effect is still that text. */
const review = { dryRun: z.optional(z.boolean()), expect: z.optional(z.string()) };

const texts = z.optional(z.array(z.string()));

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
  z.strictObject({
    action: z.literal("amend"),
    changes: z.strictObject({
      params: z.record(z.string(), z.string()),
      addSubmitters: texts,
      revokeSubmitters: texts,
      addReaders: texts,
      revokeReaders: texts,
    }),
    ...review,
  }),
  z.strictObject({ action: z.literal("remove"), validator: keyField, ...review }),
  z.strictObject({
    action: z.literal("revive"),
    without: z.array(z.string()),
    acceptLoss: z.optional(z.boolean()),
    ...review,
  }),
  z.strictObject({ action: z.literal("withdraw"), id: z.string() }),
]);
export type SeatsRequest = z.output<typeof requestSchema>;

export interface SeatsState extends SeatList, Pending {
  /** The process that responds. */
  readonly self: { readonly seat: Seat | null; readonly signingKey: PublicKey | null; readonly mode: string };
  readonly missing: readonly Missing[];
  /** The reasons why `/ready` answers 503. */
  readonly notReady: readonly Unready[];
  /** The table's link, with a checkpoint once the validator set has changed (P34). */
  readonly link: string;
  /** B2: only on a table with a Layer 1. `heldUp` says why no change of the seats is approved at present. */
  readonly bridge?: { readonly heldUp: string | null };
  /** Sentences that say why the validator does not prune, and why a change of the seats waits. */
  readonly waits?: readonly string[];
  /** What the request commits the validator to, in sentences. */
  readonly effect?: string;
  /** The amendment or the removal that the request names. */
  readonly motion?: NamedMotion | undefined;
}

export interface Refusal {
  readonly code: string;
  readonly detail: string;
}

export type SeatsResponse = SeatsState | { readonly error: Refusal };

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
      return await withWaits({ ...before, effect: await commit(request, validator) }, validator);
    if (request.action === "amend" || request.action === "remove" || request.action === "revive")
      return await pass(request, validator);
    if (request.action === "withdraw") return await withdraw(request.id, validator);
    if (request.action === "list")
      return await withWaits(stateOf(validator, await presentVitals(validator)), validator);
    await standIn(validator, before);
    // After `stand-in`, the process is still joining again, and has no list yet.
    return validator.api.seats.list() === null ? { ...before, self: selfOf(validator) } : stateOf(validator);
  } catch (error) {
    const code = error instanceof NodeError ? error.code : error instanceof SyntaxError ? "malformed" : "crash";
    return { error: { code, detail: messageOf(error) } };
  }
}

/** Asks after the state was taken, so that a new validator set never comes with the answer for the old one. */
async function withWaits(state: SeatsState, { session }: Controlled): Promise<SeatsState> {
  const { handover = null, waits } = await session.node().ask({ type: "duties" });
  const hasBridge = paramsIn(session.store.getState())?.evm?.l1 !== undefined;
  return { ...state, waits, ...(hasBridge && { bridge: { heldUp: handover } }) };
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
  checkExpected(request, effect);
  if (!request.dryRun) await perform(session.seats);
  return effect;
}

function checkExpected({ expect }: { readonly expect?: string | undefined }, effect: string): void {
  if ((expect ?? effect) !== effect)
    throw new NodeError("changed", `nothing was done, because the command would now have another effect: ${effect}`);
}

async function pass(
  asked: Extract<SeatsRequest, { action: "amend" | "remove" | "revive" }>,
  validator: Controlled,
): Promise<SeatsState> {
  const vitals = await presentVitals(validator);
  const { effect, request, motion } =
    asked.action === "amend"
      ? await planAmendment(vitals.view, asked.changes, (request) => validator.session.seats.request(request, true))
      : asked.action === "remove"
        ? planRemoval(vitals.view, asked.validator)
        : planRevival(vitals, asked.without, asked.acceptLoss);
  if (request !== null) {
    checkExpected(asked, effect);
    await validator.session.seats.request(request, asked.dryRun);
  }
  return { ...stateOf(validator, await presentVitals(validator)), effect, motion };
}

async function withdraw(given: string, validator: Controlled): Promise<SeatsState> {
  const { view } = await presentVitals(validator);
  const { id, request } = requestNamed(view, given);
  await validator.session.seats.withdraw(id);
  const effect = `Withdrawn: ${describeRequest(tableOf(view), request)}. An approval that this validator has already signed stays valid.`;
  return { ...stateOf(validator, await presentVitals(validator)), effect };
}

/** The session's view lags by some milliseconds, in which a request may be stored or take effect. */
async function presentVitals({ session, vitals }: Controlled): Promise<Vitals> {
  const { view } = await session.node().ask({ type: "view" });
  const lagging = vitals();
  return { ...lagging, view, stuckMs: view.tip.id === lagging.view.tip.id ? lagging.stuckMs : 0 };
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

function stateOf(validator: Controlled, vitals = validator.vitals()): SeatsState {
  const list = seatListOf(vitals.view);
  if (list === null) throw new NodeError("not-started", "the table has not started yet");
  const state = validator.session.store.getState();
  const link = inviteUrl(validator.origin, state.roomCode, identityOf(state));
  return {
    ...list,
    ...pendingOf(vitals),
    link,
    self: selfOf(validator),
    missing: missingIn(vitals),
    notReady: whyNotReady(vitals),
  };
}

function selfOf({ session }: Controlled): SeatsState["self"] {
  const { self, view } = session.store.getState();
  const { seat, mode } = view;
  return { seat, signingKey: self?.signingKey ?? null, mode: mode.type === "observing" ? mode.why : mode.type };
}

interface Pending {
  readonly height: Height;
  readonly quorum: number;
  /** The values in effect that an amendment can set. */
  readonly params: Readonly<Record<string, string>>;
  /** Null if the table has no such list. */
  readonly submitters: readonly PublicKey[] | null;
  readonly readers: readonly PublicKey[] | null;
  /** By seat. Null until the validator has named its release on a link. */
  readonly releases: readonly (string | null)[];
  /** This validator's requests. */
  readonly requests: readonly {
    readonly id: string;
    readonly type: RequestView["type"];
    readonly text: string;
    readonly expiresAt: string;
  }[];
  /** The amendments and removals of all connected validators. */
  readonly motions: readonly {
    readonly id: string;
    readonly type: Motion["type"];
    readonly lines: readonly string[];
    readonly approvedBy: readonly Seat[];
    readonly obstacle: string | null;
  }[];
  readonly stuck: (StuckView & { readonly detail: string }) | null;
  /** True while lost stores keep the connected validators from a quorum, also before `stuck` reports it. */
  readonly isLacking: boolean;
  /** The operators that have asked for a revival, each with the validators that it leaves out. */
  readonly revivers: readonly { readonly seat: Seat; readonly without: readonly PublicKey[] }[];
  /** The validators that this validator's revival waits for; null if its operator has not asked for one. */
  readonly revivalWaitsFor: readonly Seat[] | null;
}

/** P41, P43: the parameters, releases and requests of a table, as the commands print them with --json. */
function pendingOf(vitals: Vitals): Pending {
  const { view } = vitals;
  const table = tableOf(view);
  const { releases, requests, motions, revivers } = view.agenda;
  const stuck = stuckIn(vitals);
  const revival = requests.map(({ request }) => request).find((request) => request.type === "revive");
  return {
    height: view.tip.height,
    quorum: table.q,
    params: amendableValues(table.params),
    submitters: table.params.submitters ?? null,
    readers: table.params.readers ?? null,
    releases,
    requests: requests.map(({ id, request, expiresAtMs }) => ({
      id,
      type: request.type,
      text: describeRequest(table, request),
      expiresAt: new Date(expiresAtMs).toISOString(),
    })),
    motions: motions.map(({ id, motion, seats, obstacle }) => ({
      id,
      type: motion.type,
      lines: motionLines(table, motion),
      approvedBy: seats,
      obstacle,
    })),
    stuck: stuck && { ...stuck, detail: stuckDetail(table, stuck) },
    isLacking: view.agenda.stuck !== null,
    revivers,
    revivalWaitsFor: revival === undefined ? null : revivalOutlook(table, view, revival.without).waitingFor,
  };
}
