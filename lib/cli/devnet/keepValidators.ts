/**
 * Keeps the process with a devnet's validators running (validators.ts). It is separate from the web server, so that
 * rendering a page delays no vote, and because WebRTC's native code can crash.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { stopChild } from "@/lib/cli/children";
import { commandArgs, createRestarts } from "@/lib/cli/restarts";
import { createTimedCalls } from "@/lib/cli/timedCalls";
import type { Order, Outcome } from "@/lib/network/signaling/devnet";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type FromValidators, PLAN_VARIABLE, type Plan, type ToValidators } from "./messages";

export interface Validators {
  /** Resolves once a block is final, or to null if the process has ended before. It has then logged the reason. */
  readonly final: Promise<NetworkId | null>;
  /** Resolves to null if the process does not respond. */
  ask(order: Order): Promise<Outcome | null>;
  /** Resolves when the process has exited. */
  end(): Promise<void>;
}

const RESPONSE_MS = 5_000;

/** @param output receives the log of the validators */
export function keepValidators(plan: Plan, output: NodeJS.WriteStream): Validators {
  const requests = createTimedCalls<Outcome | null>(RESPONSE_MS, null);
  const restarts = createRestarts();
  let child: ChildProcess | null = null;
  let started: NetworkId | null = null;
  let hasEnded = false;
  let settle = (_networkId: NetworkId | null): void => undefined;
  const final = new Promise<NetworkId | null>((resolve) => {
    settle = resolve;
  });

  function start(): void {
    if (hasEnded) return;
    restarts.started();
    child = spawn(process.execPath, commandArgs("devnet"), {
      env: { ...process.env, [PLAN_VARIABLE]: JSON.stringify({ ...plan, networkId: started ?? plan.networkId }) },
      stdio: ["ignore", output, "inherit", "ipc"],
    });
    child.on("message", (message: FromValidators) => {
      if (message.type === "outcome") return requests.settle(message.id, message.outcome);
      started = message.networkId;
      settle(started);
    });
    child.once("error", () => undefined);
    child.once("close", (code, signal) => onEnded(signal ?? `code ${code}`));
  }

  function onEnded(how: string): void {
    child = null;
    requests.settleAll(null);
    if (hasEnded || started === null) return settle(null);
    const pauseMs = restarts.ended();
    console.error(`The validators have ended (${how}). Restarting them in ${pauseMs / 1_000} s.`);
    setTimeout(start, pauseMs).unref();
  }

  /** Passing a callback keeps `send` from raising an error if the channel has just closed. */
  const tell = (message: ToValidators): void => void child?.send(message, () => undefined);

  start();
  return {
    final,
    ask: async (order) => (child === null ? null : requests.ask((id) => tell({ id, order }))),
    end() {
      hasEnded = true;
      return stopChild(child);
    },
  };
}
