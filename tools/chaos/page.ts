/**
 * Collects observations inside a tab. Playwright sends the source text of `installWatch` to the page, so that function
 * may use only the page's globals and `window.roundtable`.
 */

import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Status } from "@/lib/validator/session/status";
import type { SeenVote, Sighting } from "./record";

export interface ChaosPage {
  /**
   * Returns the observations since the last call and the tab's status, or null if `window.roundtable` does not exist
   * yet.
   */
  take(): (Sighting & { readonly status: Status }) | null;
}

declare global {
  interface Window {
    chaos: ChaosPage;
  }
}

/** Records votes, blocks, accusations and halts from the start. Runs before the page's own scripts. */
export function installWatch(): void {
  let votes: SeenVote[] = [];
  let blocks: { height: number; id: string }[] = [];
  let scandals: string[] = [];
  function watch(api: RoundtableApi): void {
    api.on("counted", ({ height, round, seat, kind, blockId }) =>
      votes.push({ height, round, seat, kind, value: blockId ?? "" }),
    );
    api.on("proposed", ({ height, round, proposer, blockId, carriedFrom }) =>
      votes.push({ height, round, seat: proposer, kind: "propose", value: `${blockId} ${carriedFrom ?? ""}` }),
    );
    api.on("final", ({ block: { height, id } }) => blocks.push({ height, id }));
    for (const type of ["accused", "blamed", "halted"] as const)
      api.on(type, (event) => scandals.push(JSON.stringify(event)));
  }
  const waiting = setInterval(() => {
    if (window.roundtable === undefined) return;
    clearInterval(waiting);
    watch(window.roundtable);
  }, 5);
  window.chaos = {
    take() {
      if (window.roundtable === undefined) return null;
      const taken = { votes, blocks, scandals, status: window.roundtable.status() };
      [votes, blocks, scandals] = [[], [], []];
      return taken;
    },
  };
}

/** Returns the IDs of all transactions up to a height, in order, and the ID of the block at that height. */
export async function readLog(height: number): Promise<{ readonly tip: string; readonly txIds: string[] }> {
  const api = window.roundtable as RoundtableApi;
  const txIds: string[] = [];
  let tip = "";
  for (let at = 1; at <= height; at++) {
    const block = await api.block(at);
    txIds.push(...(block?.txIds ?? []));
    tip = block?.blockId ?? "";
  }
  return { tip, txIds };
}

/** Returns the text that each envelope opens to, or null if the envelope is void or stays undecided. */
export async function readOpenings(ids: readonly string[]): Promise<(string | null)[]> {
  const api = window.roundtable as RoundtableApi;
  const texts: (string | null)[] = [];
  for (const id of ids) {
    const opening = await Promise.race([api.opening(id), new Promise<null>((done) => setTimeout(done, 30_000, null))]);
    texts.push(opening?.state === "opened" ? new TextDecoder().decode(opening.payload) : null);
  }
  return texts;
}
