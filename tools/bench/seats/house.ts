/**
 * The parent's handle on a child process that runs several headless validators (residents.ts). Only one request may be
 * pending at a time.
 */
import { programArgs } from "@/lib/cli/tools";
import { startProcess } from "@/tools/harness/process";
import type { Sends } from "./sends";

export interface Wanted {
  readonly origin: string;
  readonly room: string;
  /** Each validator stores its data in a subfolder with its name. */
  readonly folder: string;
  readonly names: readonly string[];
  /** The number of validators that already run in other processes. */
  readonly others: number;
  readonly links: Links;
}

/** The transport between validators: TCP, WebRTC as between browsers, or only the server's relay. */
export type Links = "webrtc" | "tcp" | "server";

export type Asked =
  | { readonly type: "open"; readonly wanted: Wanted }
  | { readonly type: "look" }
  | { readonly type: "load"; readonly perSecond: number; readonly seconds: number; readonly bytes: number }
  | { readonly type: "chains"; readonly height: number };

/** The state of a process. Values are totals over its validators unless stated otherwise. */
export interface Look {
  readonly validating: number;
  /** The lowest height of any validator. */
  readonly height: number;
  /** The highest height of any validator. */
  readonly highest: number;
  readonly waiting: number;
  readonly finalityMs: readonly number[];
  /** The highest count of failed rounds that any validator has seen. */
  readonly failedRounds: number;
  readonly sends: Sends;
  readonly processorMs: number;
  /** Lost links, counted by reason. */
  readonly troubles: readonly string[];
}

export interface Chain {
  readonly tip: string;
  readonly txIds: readonly string[];
}

interface Responses {
  readonly open: null;
  readonly look: Look;
  readonly load: readonly string[];
  readonly chains: readonly Chain[];
}

export interface House {
  ask<T extends Asked["type"]>(asked: Extract<Asked, { type: T }>): Promise<Responses[T]>;
  end(): void;
}

export function openHouse(): House {
  const args = programArgs("tools/bench/seats/residents.ts");
  const residents = startProcess(process.execPath, args, { ipc: true, stdout: "inherit" });
  return {
    async ask(asked) {
      const { value, fault: error } = await residents.ask<{ readonly value: never; readonly fault?: string }>(asked);
      if (error !== undefined) throw new Error(error);
      return value;
    },
    end: () => void residents.end("SIGKILL"),
  };
}

/** Combines the states of all processes. */
export async function lookAtAll(houses: readonly House[]): Promise<Look> {
  const all = await Promise.all(houses.map((house) => house.ask({ type: "look" })));
  const sum = (of: (each: Look) => number): number => all.reduce((total, each) => total + of(each), 0);
  return {
    validating: sum(({ validating }) => validating),
    height: Math.min(...all.map(({ height }) => height)),
    highest: Math.max(...all.map(({ highest }) => highest)),
    waiting: sum(({ waiting }) => waiting),
    finalityMs: all.flatMap(({ finalityMs }) => finalityMs),
    failedRounds: Math.max(...all.map(({ failedRounds }) => failedRounds)),
    sends: {
      messages: sum(({ sends }) => sends.messages),
      bytes: sum(({ sends }) => sends.bytes),
      links: sum(({ sends }) => sends.links),
    },
    processorMs: sum(({ processorMs }) => processorMs),
    troubles: [...new Set(all.flatMap(({ troubles }) => troubles))],
  };
}
