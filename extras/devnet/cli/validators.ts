/**
 * The child process of a devnet. It runs all validators, each with its own keys, store and TCP links. One process starts
 * faster than one for each validator. It ends when its parent does, even if the parent was killed.
 */

import { setTimeout } from "node:timers/promises";
import { mineAt } from "@/extras/devnet/ethereum/regularBlocks";
import type { Outcome } from "@/extras/devnet/protocol";
import { offerLinks } from "@/extras/gateway/ethereum/sharedExecutor";
import { sessionLinkOf } from "@/extras/gateway/observerSession";
import { levelOf } from "@/extras/headless/cli/validator/levels";
import { lineOf } from "@/extras/headless/cli/validator/lines";
import { type HeadlessEvent, report } from "@/extras/headless/events";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { reportWaits } from "@/extras/headless/waiting";
import { PROCESSES } from "@/lib/base/files/processes";
import { removeTreeSync } from "@/lib/base/files/rename";
import { onUnread } from "@/lib/cli/command";
import { joinParent } from "@/lib/cli/keepChild";
import type { Log } from "@/lib/cli/log";
import { validatorFolder } from "./folder";
import type { FromValidators, Plan, ToValidators } from "./messages";
import { createOrders } from "./orders";

const NAMES = "Alfa Bravo Charlie Delta Echo Foxtrot Golf Hotel India Juliett Kilo Lima Mike November Oscar Papa".split(
  " ",
);

type Task = Exclude<ToValidators, { type: "earlierFaults" }>;

/** Resolves to the exit code. */
export async function runValidators(plan: Plan, log: Log): Promise<number> {
  const stopping = new AbortController();
  const end = (code: number): void => stopping.abort(code);
  const ended = new Promise((resolve) => stopping.signal.addEventListener("abort", resolve));
  const parent = joinParent<FromValidators, ToValidators>(() => end(0));
  process.on("SIGTERM", () => end(0));
  // A terminal signals the whole process group. The parent stops the validators once its gateway no longer needs them.
  for (const signal of ["SIGINT", "SIGHUP"]) process.on(signal, () => undefined);
  onUnread(() => end(0));
  /** The parent's messages wait until all validators are open. */
  const early: Task[] = [];
  let takeMessage = (message: Task): void => void early.push(message);
  const earlierFaults = await new Promise<Outcome["faults"]>((resolve) => {
    parent.onMessage((said) => (said.type === "earlierFaults" ? resolve(said.faults) : takeMessage(said)));
    void ended.then(() => resolve([]));
  });

  const validators: Headless[] = [];
  const unfinalized = new Set(NAMES.slice(0, plan.seats));
  function take(name: string, { session }: Headless, event: HeadlessEvent): void {
    if (stopping.signal.aborted) return;
    const level = levelOf(event);
    // Every validator reports every block and every failed round.
    const isRoutine = level === "info" || event.event === "round-failed";
    log(isRoutine ? "debug" : level, `${name}: ${lineOf(event)}`, { validator: name, ...event });
    if (event.event === "failed") end(1);
    const { networkId } = session.store.getState();
    if (event.event === "block" && networkId !== null && unfinalized.delete(name) && unfinalized.size === 0) {
      parent.progressed();
      void parent.send({ type: "final", networkId });
    }
  }

  for (const [index, name] of [...unfinalized].entries()) {
    if (stopping.signal.aborted) break;
    const { origin, code: roomCode, networkId, isTcpOnly } = plan;
    const folder = validatorFolder(plan.folder, index);
    const opened = await openHeadless({
      origin,
      roomCode,
      networkId,
      folder,
      name,
      watch: false,
      isDevnet: true,
      earlierFaults,
      addresses: { isTcpOnly },
    });
    if (!opened.ok) {
      console.error(opened.error);
      end(1);
      break;
    }
    const { session } = opened.value;
    validators.push(opened.value);
    report(session, (event) => take(name, opened.value, event));
    reportWaits(session.store, (event) => take(name, opened.value, event));
  }
  const sessions = validators.map(({ session }) => session);
  const orders = createOrders(sessions, earlierFaults);
  // One after another, so that the seats have the order of the names.
  for (const session of sessions) if (!stopping.signal.aborted) await Promise.race([session.start(), ended]);
  // Faults can keep validators from finalizing, and the parent gives up on a process that crashes without progress.
  if (earlierFaults.some(({ untilMs }) => untilMs > Date.now())) parent.progressed();
  const links = plan.hasEvm ? sessions.map((session) => sessionLinkOf(session)) : [];
  const fromExecutor = offerLinks(links, (message) => void parent.send({ type: "executor", message }));
  takeMessage = (said) => {
    if (said.type === "executor") void fromExecutor(said.message);
    else if (said.type === "mine") mineAt(validators[said.seat]?.session).catch(() => undefined);
    else {
      const done = said.type === "order" ? orders.obey(said) : orders.withdraw(said.id);
      void done.then((outcome) => outcome && parent.send({ type: "outcome", id: said.id, outcome }));
    }
  };
  for (const message of early.splice(0)) takeMessage(message);

  await ended;
  await Promise.all(validators.map(({ close }) => close()));
  if (!process.connected && plan.isTemporary) await removeLeftovers(plan);
  return Number(stopping.signal.reason);
}

const GATEWAY_END = { tries: 100, pauseMs: 50 };

/** Deletes the temporary folder of a devnet that was killed, once its gateway has stopped writing there. */
async function removeLeftovers({ folder, gatewayPid }: Plan): Promise<void> {
  for (let tries = 0; tries < GATEWAY_END.tries && gatewayPid !== null && PROCESSES.isRunning(gatewayPid); tries++)
    await setTimeout(GATEWAY_END.pauseMs);
  removeTreeSync(folder);
}
