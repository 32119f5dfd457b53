/** The validator's side of `roundtable seats`: runs a request of the control socket through the page's seats API (P31). */
import * as z from "zod/mini";
import { keyField, parse, seatField } from "@/lib/network/signaling/fields";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Headless } from "@/lib/validator/headless/headless";
import { NodeError } from "@/lib/validator/session/node";
import type { SeatList } from "@/lib/validator/session/seatsApi";

const requestSchema = z.discriminatedUnion("action", [
  z.strictObject({ action: z.enum(["list", "stand-in", "hand-over"]) }),
  z.strictObject({ action: z.literal("vouch"), signingKey: keyField, seat: z.optional(seatField) }),
]);
export type SeatsRequest = z.output<typeof requestSchema>;

export interface SeatsState extends SeatList {
  /** The process that responds. */
  readonly self: { readonly seat: Seat | null; readonly signingKey: PublicKey | null; readonly mode: string };
}

export type SeatsResponse = SeatsState | { readonly error: { readonly code: string; readonly detail: string } };

/** @param hasKeyFile whether the process was started with --key */
export async function respondTo(line: string, headless: Headless, hasKeyFile: boolean): Promise<SeatsResponse> {
  try {
    const request = parse(requestSchema, JSON.parse(line));
    if (!request.ok) return { error: request.error };
    const before = stateOf(headless);
    if (request.value.action === "stand-in" && hasKeyFile) refuseReplaced(headless);
    await perform(request.value, headless, before);
    // After `stand-in`, the process is still joining again, and has no list yet.
    return headless.api.seats.list() === null ? { ...before, self: selfOf(headless) } : stateOf(headless);
  } catch (fault) {
    const code = fault instanceof NodeError ? fault.code : fault instanceof SyntaxError ? "malformed" : "crash";
    return { error: { code, detail: fault instanceof Error ? fault.message : String(fault) } };
  }
}

async function perform(request: SeatsRequest, { api: { seats } }: Headless, { self }: SeatsState): Promise<void> {
  if (request.action === "vouch") seats.vouch(request.signingKey, request.seat);
  else if (request.action === "hand-over") seats.handOver();
  // A newcomer would only lose its links by joining again.
  else if (request.action === "stand-in" && !(self.seat === null && self.mode === "standing-in")) await seats.standIn();
}

function stateOf(headless: Headless): SeatsState {
  const list = headless.api.seats.list();
  if (list === null) throw new NodeError("not-started", "the table has not started yet");
  return { ...list, self: selfOf(headless) };
}

function selfOf({ session }: Headless): SeatsState["self"] {
  const { self, view } = session.store.getState();
  const { seat, mode } = view;
  return { seat, signingKey: self?.signingKey ?? null, mode: mode.type === "observing" ? mode.why : mode.type };
}

/** P32: a key that has lost its seat never asks for another. */
function refuseReplaced(headless: Headless): void {
  if (selfOf(headless).mode === "replaced")
    throw new NodeError(
      "replaced",
      "this key has lost its seat: start a newcomer with a new key file and a new folder",
    );
}
