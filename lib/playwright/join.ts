/** Gives a latecomer a new seat, as "Stand in" in its page and the approval in the validators' pages do (P31). */

import { quorum } from "@/lib/protocol/chain/quorum";
import { isOpen } from "@/lib/scenarios/driver/validator";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { type Tab, untilTab } from "./tab";
import { waitingOf } from "./waiting";

/** The page's global, for the functions that run there. */
declare const roundtable: RoundtableApi;

/** @throws Error if too few of the tabs are running to approve a seat */
export async function approversIn(table: readonly Tab[]): Promise<readonly [Tab, ...Tab[]]> {
  const open = table.filter(isOpen);
  const views = await Promise.all(open.map((tab) => tab.view()));
  const running = open.filter((_, at) => views[at]?.mode.type === "validating");
  const seats = Math.max(0, ...views.map((view) => view.table?.n ?? 0)) || table.length;
  // P31: they must be a quorum of the new set too. From four seats on, the newcomer does not count.
  const needed = quorum(seats < 3 ? seats : seats + 1);
  const [first, ...others] = running;
  if (first !== undefined && running.length >= needed) return [first, ...others];
  const lack = `a quorum of ${needed} to make ${seats + 1} seats, but the table has ${running.length} of ${seats} running`;
  throw new Error(`A latecomer needs the approval of ${lack}.\n\n${await waitingOf(table)}`);
}

/** Resolves when the latecomer validates, and all approvers know its seat. @param table whose state an error describes */
export async function seatLatecomer(latecomer: Tab, approvers: readonly Tab[], table: readonly Tab[]): Promise<void> {
  const { name } = latecomer;
  const until = (tab: Tab, state: string, isReached: () => Promise<boolean>) =>
    untilTab(tab.page, state, isReached).catch(async (cause: unknown) => {
      throw new Error(`${name} has not joined: ${tab.name} is not ${state}.\n\n${await waitingOf(table)}`, { cause });
    });
  await until(latecomer, "following the table", () => latecomer.page.evaluate(standIn));
  await Promise.all(approvers.map((tab) => until(tab, "asked for a seat", () => tab.page.evaluate(approve, name))));
  await until(latecomer, "validating", async () => (await latecomer.status()).role === "validating");
  const isSeated = (wanted: string) => roundtable.seats.list()?.seats.some((it) => it.name === wanted) === true;
  for (const tab of approvers) await until(tab, "aware of the new seat", () => tab.page.evaluate(isSeated, name));
}

/** Runs in the tab. A tab that finds all seats taken first restarts as an observer, and only then receives blocks. */
async function standIn(): Promise<boolean> {
  const { role, tip, peers } = roundtable.status();
  const isFollowing = role === "observing" && tip.height > 0 && peers.length > 0;
  if (isFollowing) await roundtable.seats.standIn();
  return isFollowing;
}

/** Runs in the tab. False until the request has arrived. The other validators may have seated the latecomer already. */
async function approve(name: string): Promise<boolean> {
  const { seats = [], standIns = [] } = roundtable.seats.list() ?? {};
  if (seats.some((it) => it.name === name)) return true;
  const waiting = standIns.find((it) => it.name === name);
  if (waiting !== undefined) await roundtable.seats.vouch(waiting.signingKey, seats.length);
  return waiting !== undefined;
}
