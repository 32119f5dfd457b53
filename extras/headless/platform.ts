/** Implements a session's platform (lib/validator/session/platform.ts) on Node. */
import { performance } from "node:perf_hooks";
import type { WebRtc } from "@/lib/network/links/link";
import type { OpenTcp } from "@/lib/network/links/ports";
import { createFetchStream } from "@/lib/network/signaling/eventStream";
import type { TabPlatform } from "@/lib/validator/session/platform";
import type { SeatFolder } from "./folder";
import { openLocalChannel } from "./localChannel";
import { createServerFetch } from "./serverFetch";
import { sodiumCipher } from "./sodium";
import { spawnHere } from "./thread";

export interface NodePlatform extends TabPlatform {
  /** Resolves when every request under way has ended, the one that leaves the room included. */
  settled(): Promise<void>;
}

/** Reports are applied this often: nothing is drawn, only the state of joining is read. */
const FRAME_MS = 100;

/** @param origin of the server, without a slash at the end */
export function nodePlatform(
  origin: string,
  rtc: WebRtc | null,
  { seats, memory }: SeatFolder,
  openTcp?: OpenTcp,
  serverFetch = createServerFetch({ origin }),
): NodePlatform {
  const requests = new Set<Promise<unknown>>();
  const fetch: typeof globalThis.fetch = (input, init) => {
    const request = serverFetch(input, init);
    const done = request.catch(() => {}).finally(() => requests.delete(done));
    requests.add(done);
    return request;
  };
  const after = (delayMs: number, run: () => void): (() => void) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  };
  return {
    origin,
    fetch,
    openStream: createFetchStream({ origin, fetch, after, random: Math.random }),
    openSocket: serverFetch.socket,
    rtc,
    linkCipher: sodiumCipher,
    ...(openTcp !== undefined && { openTcp }),
    subtle: crypto.subtle,
    memory,
    spawn: () => spawnHere(seats),
    openChannel: openLocalChannel,
    nowMs: () => performance.now(),
    randomBytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
    after,
    soon: (take) => void after(FRAME_MS, take),
    // There is no page: the caller closes the session.
    onPageHide: () => () => {},
    // Its view is to be as up to date as that of a visible page.
    onVisible: (emit) => emit(true),
    async settled() {
      await Promise.all(requests);
    },
  };
}
