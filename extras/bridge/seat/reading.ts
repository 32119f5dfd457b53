/** B3, B4: reads the portal for the seats of one executor, as rarely as a provider's free plan needs. */
import type { Hex } from "ox/Hex";
import type { BridgeView, L1Endpoint, NewestOutput, PortalReading } from "@/extras/bridge/format/view";
import { checkL1, httpCall } from "@/extras/bridge/l1/call";
import { readNewestOutput } from "@/extras/bridge/l1/newest";
import { createLogReader, type PortalStatus, readPortal, readStatus } from "@/extras/bridge/l1/read";
import type { AgentChain } from "@/extras/ethereum/host/agent";
import { messageOf } from "@/lib/base/messageOf";
import { awaitsLeaver } from "./seat";
import { createSteadyReading } from "./steady";

export interface ReadingDeps extends AgentChain {
  /** True for a validator that has a seat, even if it may not use it. Before a revival (P43), it must know the portal. */
  ownsSeat?: (() => boolean) | undefined;
  onNewestOutput?: ((newest: NewestOutput) => void) | undefined;
  /** Why the L1 cannot be read; null after the first reading, and when it can be read again. */
  onL1Error?: ((text: string | null) => void) | undefined;
}

/** What the seats know of the portal. */
export interface Seen {
  reading: PortalReading | null;
  newest: NewestOutput | null;
}

/**
 * The pause after a reading with news, and the longest one. Depth 0 is for a local L1, whose requests are free. Elsewhere finality
 * takes minutes, so the pause grows while nothing happens.
 */
const PAUSE_MS = { local: { first: 400, longest: 15_000 }, deeper: { first: 4_000, longest: 24_000 } };
/** A lagging node behind a load balancer fails single readings, which is no fault of the endpoint. */
const FAILURES_MIN = 3;

/** Returns a function that stops it. */
export function keepReading(deps: ReadingDeps, endpoint: L1Endpoint, seen: Seen, wake: () => void): () => void {
  const isLocal = endpoint.depth === 0;
  const { first, longest } = isLocal ? PAUSE_MS.local : PAUSE_MS.deeper;
  let [pauseMs, failures, isStopped] = [first, 0, false];
  let told: string | null | undefined;
  let timer = setTimeout(turn);
  const read = createReader(deps, endpoint, seen, () => isStopped);

  async function turn(): Promise<void> {
    const { hasNews, error } = await read();
    if (isStopped) return;
    wake();
    failures = error === null ? 0 : failures + 1;
    if (error !== told && (told !== null || failures >= FAILURES_MIN)) {
      told = error;
      deps.onL1Error?.(error);
    }
    const isPrompt = failures < FAILURES_MIN && (hasNews || isLocal || error !== null);
    pauseMs = isPrompt ? first : Math.min(1.5 * pauseMs, longest);
    timer = setTimeout(turn, pauseMs);
  }

  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

function createReader(deps: ReadingDeps, { url, depth }: L1Endpoint, seen: Seen, isStopped: () => boolean) {
  const l1 = httpCall(url);
  const steady = createSteadyReading();
  const errors: unknown[] = [];
  const note = (cause: unknown): undefined => void errors.push(cause);
  const logs = createLogReader(note);
  let [checkedId, lastNews] = [0, ""];

  /** Each part goes on if another fails, so that a freeze is seen whatever else is unreadable. Resolves to true for news. */
  async function readParts(view: BridgeView, portal: Hex, hasSeat: boolean): Promise<boolean> {
    if (checkedId !== view.l1ChainId) await checkL1(l1, view.l1ChainId);
    checkedId = view.l1ChainId;
    const status = await readStatus(l1, portal).catch(note);
    if (status !== undefined)
      seen.newest =
        (await readNewestOutput({ l1, l2: deps.l2 }, portal, status, seen.newest).catch(note)) ?? seen.newest;
    if (isStopped()) return false;
    if (seen.newest !== null)
      deps.onNewestOutput?.({
        ...seen.newest,
        ...(status && { status: { outputNumber: status.outputNumber, executed: status.executed } }),
      });
    if (hasSeat && (status === undefined || !isRead(status, seen.reading, view)))
      seen.reading = steady(await readPortal(l1, { portal, depth, from: view.accepted }, logs));
    const news = `${status?.outputNumber} ${status?.depositCount} ${seen.reading?.outputNumber} ${view.accepted}`;
    const hasNews = news !== lastNews;
    lastNews = news;
    return hasNews;
  }

  return async (): Promise<{ hasNews: boolean; error: string | null }> => {
    const view = deps.view();
    const hasSeat = deps.links().some(({ signingKey }) => signingKey !== null);
    if (!view?.portal || view.isFrozen || !(hasSeat || deps.ownsSeat?.() || awaitsLeaver(view)))
      return { hasNews: true, error: null };
    errors.length = 0;
    const hasNews = (await readParts(view, view.portal, hasSeat).catch(note)) ?? false;
    if (errors.length === 0) return { hasNews, error: null };
    // Another node may answer at the URL after an outage.
    checkedId = 0;
    const [cause] = errors;
    return { hasNews, error: messageOf(cause) };
  };
}

/** True if the L1's newest block has nothing that the reading at the seat's depth lacks. */
function isRead(status: PortalStatus | null, reading: PortalReading | null, { accepted }: BridgeView): boolean {
  if (status === null || reading === null) return status === reading;
  const isPending = status.depositCount > accepted || reading.first + reading.deposits.length > accepted;
  return status.outputNumber === reading.outputNumber && status.frozen === reading.isFrozen && !isPending;
}
