/**
 * Keeps the process with a devnet's validators running (validators.ts). It is separate from the web server, so that
 * rendering a page delays no vote, and because WebRTC's native code can crash.
 */
import { spawn } from "node:child_process";
import type { Order, Outcome } from "@/extras/devnet/protocol";
import type { FromExecutor, ToExecutor } from "@/extras/gateway/ethereum/sharedExecutor";
import { CRASHES_MAX, keepChild } from "@/lib/cli/keepChild";
import { commandArgs } from "@/lib/cli/restarts";
import { createTimedCalls } from "@/lib/cli/timedCalls";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type FromValidators, PLAN_VARIABLE, type Plan, type ToValidators } from "./messages";

export interface Validators {
  /** Resolves once a block is final, or to null if the process has ended before. It has then logged the reason. */
  readonly final: Promise<NetworkId | null>;
  /** Resolves to the reason if the process keeps ending and is no longer restarted. */
  readonly failed: Promise<string>;
  /** Resolves to null if the process does not respond. The order then leaves no fault in force. */
  ask(order: Order): Promise<Outcome | null>;
  /** The message is lost if the process is not running. */
  fromExecutor(message: FromExecutor): void;
  /** Has this validator request an Ethereum block. */
  mine(seat: number): void;
  /** Resolves when the process has exited. */
  end(): Promise<void>;
}

const RESPONSE_MS = 5_000;
/** An order that begins later might end after its timeout, and a submission or a restart cannot be withdrawn. */
const BEGIN_MS = 4_000;

/** @param output receives the log of the validators */
export function keepValidators(
  plan: Plan,
  output: NodeJS.WriteStream,
  notifyExecutor: (message: ToExecutor) => void,
): Validators {
  const requests = createTimedCalls<Outcome | null>(RESPONSE_MS, null);
  let known: NetworkId | null = null;
  /** The faults in the last outcome, with which the next process starts. */
  let faults: Outcome["faults"] = [];
  let settle = (_networkId: NetworkId | null): void => undefined;
  const final = new Promise<NetworkId | null>((resolve) => {
    settle = resolve;
  });
  let fail = (_reason: string): void => undefined;
  const failed = new Promise<string>((resolve) => {
    fail = resolve;
  });
  const child = keepChild<FromValidators, ToValidators>({
    spawn: () =>
      spawn(process.execPath, commandArgs("devnet"), {
        env: { ...process.env, [PLAN_VARIABLE]: JSON.stringify({ ...plan, networkId: known ?? plan.networkId }) },
        stdio: ["ignore", output, "inherit", "ipc"],
        // A detached parent has no console, so Windows would open a window for the child.
        windowsHide: true,
      }).once("spawn", () => void child.send({ type: "earlierFaults", faults })),
    onMessage(message) {
      if (message.type === "outcome") {
        faults = message.outcome.faults;
        return requests.settle(message.id, message.outcome);
      }
      if (message.type === "executor") return notifyExecutor(message.message);
      known = message.networkId;
      settle(known);
    },
    onExit() {
      notifyExecutor({ type: "ended" });
      requests.settleAll(null);
      settle(known);
      return known !== null;
    },
    onCrash({ code, signal }, pauseMs) {
      const ended = `The validators have ended (${signal ?? `code ${code}`})`;
      if (pauseMs === null) fail(`${ended} ${CRASHES_MAX} times in a row, so the devnet stops.`);
      else console.error(`${ended}. Restarting them in ${pauseMs / 1_000} s.`);
    },
  });
  child.start();
  return {
    final,
    failed,
    async ask(order) {
      // Also between two processes, because the devnet then forgets its stall.
      if (order.type === "healAll") faults = [];
      if (child.pid === null) return null;
      let id = 0;
      const outcome = await requests.ask((given) => {
        id = given;
        child.send({ type: "order", id, order, untilMs: Date.now() + BEGIN_MS });
      });
      if (outcome === null && order.type === "inject") child.send({ type: "withdraw", id });
      return outcome;
    },
    fromExecutor: (message) => void child.send({ type: "executor", message }),
    mine: (seat) => void child.send({ type: "mine", seat }),
    end: child.stop,
  };
}
