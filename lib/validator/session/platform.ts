/**
 * What a session needs of its platform, which is a browser's page (browserPlatform) or a Node process
 * (extras/headless). Globals are used in implementations of this interface only.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { TabMemory } from "@/lib/client/seatMemory";
import type { WebRtc } from "@/lib/network/links/link";
import type { OpenTcp, RelaySocket } from "@/lib/network/links/ports";
import type { Port } from "@/lib/network/meshPort";
import { browserStreams, createOpenStream, type OpenStream } from "@/lib/network/signaling/signalingStream";
import type { LinkCipher } from "@/lib/protocol/crypto/encryptedChannel";
import type { WorkerLike } from "./node";

export interface TabPlatform {
  /** The server's origin, without a slash at the end; empty for the page's own. */
  readonly origin: string;
  readonly fetch: typeof globalThis.fetch;
  readonly openStream: OpenStream;
  /** Opens a WebSocket to a path of the server. */
  openSocket(path: string): RelaySocket;
  /** True if the page says so, as under `next start` (app/layout.tsx). */
  readonly serverLacksRelay?: boolean;
  /** Null where the browser has none or it is switched off. */
  readonly rtc: WebRtc | null;
  /** Links without WebRTC, for which a browser has nothing. */
  readonly openTcp?: OpenTcp;
  /** A faster cipher for encrypted links. */
  readonly linkCipher?: LinkCipher | undefined;
  /** Undefined on plain http. */
  readonly subtle: SubtleCrypto | undefined;
  /** Storage that survives a reload of the tab; null where storage is forbidden. */
  readonly memory: TabMemory | null;
  /** Starts the validator: in a worker, or behind a port in the same process. */
  spawn(): WorkerLike;
  /** The channel between the mesh and the validator. Default: a MessageChannel. */
  openChannel?(): { readonly port1: Port; readonly port2: Port };
  /** Monotonic milliseconds. */
  nowMs(): number;
  randomBytes(length: number): Bytes;
  /** Calls back once; returns how to prevent it. */
  after(delayMs: number, run: () => void): () => void;
  /** Calls back soon, so that reports which arrive together are applied together. */
  soon(take: () => void): void;
  /** Calls back when the page is unloaded; returns how to stop. */
  onPageHide(run: () => void): () => void;
  /** Calls back when the machine is on another network; returns how to stop. Node has no such event. */
  onNetworkChange?(run: () => void): () => void;
  /** Tells whether the page is visible: at once, and at every change. */
  onVisible(emit: (visible: boolean) => void): void;
}

export interface BrowserSetup extends Pick<TabPlatform, "origin" | "spawn" | "memory"> {
  /** Of the event stream's worker. Default: the server's own. */
  readonly streamUrl?: string;
}

export const browserPlatform = (
  page: Window & typeof globalThis,
  { origin, spawn, memory, streamUrl }: BrowserSetup,
): TabPlatform => ({
  origin,
  fetch: page.fetch.bind(page),
  openStream: createOpenStream(browserStreams(page, streamUrl, origin)),
  openSocket: (path) => new page.WebSocket((origin || page.location.origin).replace(/^http/, "ws") + path),
  serverLacksRelay: page.document.documentElement.dataset.relay === "none",
  rtc: page.RTCPeerConnection === undefined ? null : page,
  subtle: page.crypto?.subtle,
  memory,
  spawn,
  nowMs: () => page.performance.now(),
  randomBytes: (length) => page.crypto.getRandomValues(new Uint8Array(length)),
  after(delayMs, run) {
    const timer = page.setTimeout(run, delayMs);
    return () => page.clearTimeout(timer);
  },
  soon(take) {
    // A timeout and not a frame: a frame would be drawn for every batch, and many change nothing on screen.
    page.setTimeout(take, 0);
  },
  onPageHide(run) {
    page.addEventListener("pagehide", run);
    return () => page.removeEventListener("pagehide", run);
  },
  onNetworkChange: (run) => onNetworkChange(page, run),
  onVisible(emit) {
    const poll = () => emit(page.document.visibilityState === "visible");
    poll();
    page.document.addEventListener("visibilitychange", poll);
  },
});

/** `change` also fires for each new estimate of the speed (https://wicg.github.io/netinfo/), so only another `type` counts. */
function onNetworkChange(page: Window, run: () => void): () => void {
  const { connection } = page.navigator as { connection?: EventTarget & { readonly type?: string } };
  let type = connection?.type;
  function onChange(): void {
    if (connection?.type === type) return;
    type = connection?.type;
    if (type !== "none") run();
  }
  page.addEventListener("online", run);
  connection?.addEventListener("change", onChange);
  return () => {
    page.removeEventListener("online", run);
    connection?.removeEventListener("change", onChange);
  };
}
