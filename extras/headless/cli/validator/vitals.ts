/** Collects the facts from which readiness.ts decides, and reports when the decision changes. */

import { createLossWatch } from "@/extras/headless/ethereum/bridgeLostBlocks";
import type { HeadlessEvent } from "@/extras/headless/events";
import { awaitsFounding } from "@/extras/headless/waiting";
import type { Duties } from "@/lib/validator/port/port";
import type { Session } from "@/lib/validator/session/session";
import { missingIn, stuckAtPresent, stuckIn, type Vitals, whyNotReady } from "./readiness";

export interface VitalsWatch {
  read(): Vitals;
  /** From now on the validator is not ready. */
  stop(): void;
}

const POLL_MS = 500;
/** A reason is logged when it has lasted this many looks, so that the log leaves out the stages of an ordinary start. */
const POLLS_UNTIL_REPORTED = 10;

export function watchVitals(
  session: Session,
  emit: (event: HeadlessEvent) => void,
  execution = (): Vitals["execution"] => null,
  foundingRefusal: string | null = null,
): VitalsWatch {
  const [inRound, atHeight, whileStuck] = [createStopwatch(), createStopwatch(), createStopwatch()];
  const logs = [createChangeLog(emit), createWaitLog(emit)];
  const hasLost = createLossWatch();
  let duties: Duties | null = null;
  let isStopping = false;

  function read(): Vitals {
    const state = session.store.getState();
    const { view, online } = state;
    const roundMs = inRound(`${view.height}/${view.rounds.at(-1)?.round}/${view.rounds.at(-1)?.enteredAt}`);
    const heightMs = atHeight(`${view.beganAt}/${view.tip.height}`);
    const stuckMs = whileStuck(`${view.tip.id}/${stuckAtPresent(view) !== null}`);
    const vitals = {
      view,
      duties,
      roundMs,
      heightMs,
      stuckMs,
      isOnline: online === true,
      isStopping,
      foundingRefusal: foundingRefusal !== null && awaitsFounding(state) ? foundingRefusal : null,
      execution: execution(),
      hasLostBlocks: false,
    };
    return { ...vitals, hasLostBlocks: hasLost(view, vitals.execution, Date.now(), stuckIn(vitals) !== null) };
  }

  const ask = async () => session.node().ask({ type: "duties" });
  const timer = setInterval(async () => {
    duties = await ask().catch(() => null);
    if (!isStopping) for (const log of logs) log(read());
  }, POLL_MS);

  return {
    read,
    stop() {
      isStopping = true;
      clearInterval(timer);
    },
  };
}

/** Returns how long it has been given the same key. The wall clock would not do, because it may be wrong. */
function createStopwatch(): (key: string) => number {
  let [last, sinceMs] = ["", 0];
  return (key) => {
    if (key !== last) [last, sinceMs] = [key, performance.now()];
    return performance.now() - sinceMs;
  };
}

function createChangeLog(emit: (event: HeadlessEvent) => void): (vitals: Vitals) => void {
  let [seen, looks, told] = ["", 0, ""];
  return (vitals) => {
    const [first] = whyNotReady(vitals);
    const missing = first === undefined ? [] : missingIn(vitals);
    const key = JSON.stringify([first?.reason, missing]);
    looks = key === seen ? looks + 1 : 0;
    seen = key;
    if (key === told || (first !== undefined && looks < POLLS_UNTIL_REPORTED)) return;
    told = key;
    // The event `waiting` reports these two reasons.
    if (first?.reason === "not-started" || first?.reason === "no-quorum") return;
    emit({ event: "readiness", reason: first?.reason ?? null, detail: first?.detail ?? "", missing });
  };
}

/** E19: the validators do not list such a newcomer yet, so its own log must say why. */
function createWaitLog(emit: (event: HeadlessEvent) => void): (vitals: Vitals) => void {
  const detail = "the Ethereum chain's executor to catch up, before this newcomer asks for a seat";
  let looks = 0;
  return ({ view: { mode }, execution }) => {
    const isNewcomer = mode.type === "observing" && mode.why === "standing-in";
    looks = isNewcomer && execution !== null && !execution.status?.isReady ? looks + 1 : 0;
    if (looks === POLLS_UNTIL_REPORTED) emit({ event: "waiting", what: "executor", detail });
  };
}
