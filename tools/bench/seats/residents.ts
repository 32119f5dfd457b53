/**
 * Runs several headless validators in one process, for `npm run bench -- seats --real`. Each runs the same code as `npm
 * run validator`, with its own folder, keys and links. The parent process sends requests by IPC and ends this process.
 */
import { setTimeout as pause } from "node:timers/promises";
import { openHeadless } from "@/extras/headless/headless";
import { listenForTcp } from "@/extras/headless/tcp";
import { loadWebRtc } from "@/extras/headless/webrtc";
import { ok } from "@/lib/base/result";
import type { WebRtc } from "@/lib/network/links/link";
import type { SessionApi } from "@/lib/validator/session/api";
import type { Asked, Chain, Look, Wanted } from "./house";
import { countSends, countTcp, type Sends } from "./sends";

interface Resident {
  readonly api: SessionApi;
  /** The submission time of each transaction that was submitted to this validator. */
  readonly submittedMs: Map<string, number>;
  readonly finalityMs: number[];
  failedRounds: number;
}

const sends: Sends = { messages: 0, bytes: 0, links: 0 };
/** How long to wait for a validator's links before starting the next validator. */
const LINKED_MS = 30_000;
const residents: Resident[] = [];
/** Lost links, counted by reason. */
const troubles = new Map<string, number>();

/** Shared by all validators of this process. Null until the first validator is started. */
let rtc: WebRtc | null = null;

async function loadRtc(): Promise<WebRtc> {
  const loaded = await loadWebRtc();
  if (!loaded.ok) throw new Error(loaded.error);
  return countSends(loaded.value, sends);
}

async function open({ origin, room, folder, names, others, links }: Wanted): Promise<void> {
  const isIndirect = links === "server";
  async function load() {
    rtc ??= await loadRtc();
    return ok(rtc);
  }
  for (const name of names) {
    const about = { roomCode: room, networkId: null, origin, folder: `${folder}/${name}`, name, watch: false };
    const opened = await openHeadless(
      isIndirect ? { ...about, addresses: { isTcpOnly: true } } : about,
      load,
      links === "tcp" ? countTcp(listenForTcp, sends) : async () => ok(null),
    );
    if (!opened.ok) throw new Error(opened.error);
    const { session, api } = opened.value;
    const resident: Resident = { api, submittedMs: new Map(), finalityMs: [], failedRounds: 0 };
    residents.push(resident);
    session.onEvent("tx", (event) => {
      if (event.type !== "tx" || event.status.type !== "final") return;
      const fromMs = resident.submittedMs.get(event.id);
      if (fromMs !== undefined) resident.finalityMs.push(event.at - fromMs);
    });
    session.onEvent("peerDown", (event) => {
      if (event.type === "peerDown") troubles.set(event.code, (troubles.get(event.code) ?? 0) + 1);
    });
    session.onEvent("certified", (event) => {
      if (event.type === "certified" && event.certificate.type === "nullify") resident.failedRounds++;
    });
    await session.start();
    if (!isIndirect) await untilLinked(others);
  }
}

/** All validators share the CPUs. If they all started at once, their connection attempts would time out. */
async function untilLinked(others: number): Promise<void> {
  const links = residents.length * (others + residents.length - 1);
  for (const endMs = performance.now() + LINKED_MS; sends.links < links && performance.now() < endMs; ) await pause(20);
}

function poll(): Look {
  const statuses = residents.map(({ api }) => api.status());
  const { user, system } = process.cpuUsage();
  return {
    validating: statuses.filter(({ role }) => role === "validating").length,
    height: Math.min(...statuses.map(({ tip }) => tip.height)),
    highest: Math.max(...statuses.map(({ tip }) => tip.height)),
    waiting: statuses.reduce((sum, { pool }) => sum + pool, 0),
    finalityMs: residents.flatMap(({ finalityMs }) => finalityMs),
    failedRounds: Math.max(...residents.map(({ failedRounds }) => failedRounds)),
    sends,
    processorMs: (user + system) / 1_000,
    troubles: Array.from(troubles, ([code, count]) => `${count} links ${code}`),
  };
}

/** Submits at a constant rate to the validators in turn. Resolves to the IDs of the accepted transactions. */
async function submit({ perSecond, seconds, bytes }: Extract<Asked, { type: "load" }>): Promise<readonly string[]> {
  const startMs = performance.now();
  const accepted: Promise<string>[] = [];
  for (let number = 0; number < perSecond * seconds; number++) {
    await pause(startMs + (number * 1_000) / perSecond - performance.now());
    const { api, submittedMs } = residents[number % residents.length] as Resident;
    const atMs = Date.now();
    accepted.push(
      api.submit(crypto.getRandomValues(new Uint8Array(bytes))).then(({ id }) => {
        submittedMs.set(id, atMs);
        return id;
      }),
    );
  }
  return Promise.all(accepted);
}

/** The log of each validator up to a height. */
async function chains(height: number): Promise<readonly Chain[]> {
  return Promise.all(
    residents.map(async ({ api }) => {
      const blocks = await Promise.all(Array.from({ length: height }, (_, at) => api.block(at + 1)));
      return { tip: blocks.at(-1)?.blockId ?? "", txIds: blocks.flatMap((block) => block?.txIds ?? []) };
    }),
  );
}

async function respond(asked: Asked): Promise<unknown> {
  if (asked.type === "open") return open(asked.wanted);
  if (asked.type === "load") return submit(asked);
  return asked.type === "chains" ? chains(asked.height) : poll();
}

process.on("disconnect", () => process.exit());
process.on("message", (asked: Asked) => {
  respond(asked).then(
    (value) => process.send?.({ value }),
    (error) => process.send?.({ fault: String(error) }),
  );
});
