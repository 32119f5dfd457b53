/** Says what a headless validator waits for, once the wait has lasted a few seconds. */
import { applicantsOf } from "@/lib/network/signaling/applicants";
import type { ValidatorView } from "@/lib/trace/trace";
import type { TabState } from "@/lib/validator/session/state";
import type { TabStore } from "@/lib/validator/session/store";
import { connectedSeats, describeMissing, missingOf } from "./attendance";
import type { HeadlessEvent } from "./events";

type Waiting = Extract<HeadlessEvent, { event: "waiting" }>;

/** P36: why a founder does not sign its genesis, and how to go on. */
export interface FoundingRefusal {
  readonly code: "founded-before" | "old-genesis";
  readonly detail: string;
}

/** A wait is reported when two looks in a row find it. */
const POLL_MS = 2_500;

/**
 * Reports each wait once; returns how to stop.
 * @param founders the validators of a genesis file
 * @param refusal reported instead of a wait for the other founders
 */
export function reportWaits(
  store: Pick<TabStore, "getState">,
  emit: (event: HeadlessEvent) => void,
  founders: readonly ValidatorView[] = [],
  refusal: FoundingRefusal | null = null,
): () => void {
  let seen: string | undefined;
  let told: string | undefined;
  const timer = setInterval(() => {
    const waiting = waitOf(store.getState(), founders);
    if (waiting === null) told = undefined;
    else if (waiting.detail === seen && waiting.detail !== told) {
      told = waiting.detail;
      const isRefusing = refusal !== null && waiting.what === "seats";
      emit(isRefusing ? { event: "warning", ...refusal } : waiting);
    }
    seen = waiting?.detail;
  }, POLL_MS);
  return () => clearInterval(timer);
}

/** P36: true if neither this validator's store nor its room has the table, so that only a founding could start it. */
export const awaitsFounding = (state: TabState): boolean => waitOf(state, [])?.what === "seats";

/** Null while it opens its store, starts from it, or waits for its disk: a warning says the latter. */
function waitOf(
  { self, room, members, record, lobbySeats, view }: TabState,
  founders: readonly ValidatorView[],
): Waiting | null {
  const waiting = (what: Waiting["what"], detail: string): Waiting => ({ event: "waiting", what, detail });
  if (self === null || view.mode.type === "stopped" || view.mode.type === "halted") return null;
  if (record === null) {
    if (self.hasStoredTable) return null;
    if (room === null) return waiting("server", "the server to admit this validator to the room");
    if (room.networks.length > 0) return waiting("table", "the table that the link refers to");
    const applicant = applicantsOf(room, members, lobbySeats).find(({ seatKey }) => seatKey === self.signingKey);
    if (applicant !== undefined) {
      const { name, fingerprint } = applicant;
      return waiting("admission", `the table's creator to admit ${name}, fingerprint ${fingerprint}`);
    }
    const absent = founders.flatMap(({ name, signingKey }, seat) =>
      lobbySeats.includes(signingKey) ? [] : [{ seat, name, why: "not-connected" } as const],
    );
    const taken = `${lobbySeats.length} of ${room.seatsMax} seats are taken`;
    return waiting("seats", `the table to start: ${taken}${describeMissing(absent)}`);
  }
  if (view.table === null) return null;
  const linked = connectedSeats(view).size;
  if (view.seat === null) return linked === 0 ? waiting("validators", "a link to a validator") : null;
  const { n, q } = view.table;
  return linked < q
    ? waiting(
        "validators",
        `a quorum: ${linked} of ${n} validators are connected, ${q} are needed${describeMissing(missingOf(view))}`,
      )
    : null;
}
