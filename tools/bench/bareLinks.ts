/** Opens empty pages that only hold WebRTC links to each other. They show what the browser itself spends on the links. */
import { setTimeout as pause } from "node:timers/promises";
import type { BrowserContext, JSHandle, Page } from "playwright";

/** Chromium sometimes reports one end of a link as "connecting" forever. The second end gets this long after the first. */
const SECOND_END_MS = 2_000;

declare global {
  interface Window {
    /** Gets each channel in the task that has created it, which is the only time at which it can be transferred. */
    takeChannel?(channel: RTCDataChannel, peer: number): void;
  }
}

/**
 * Resolves when every pair of pages has an open data channel.
 * @param prepare runs for each page before its first link
 */
export async function openBareLinks(
  context: BrowserContext,
  count: number,
  prepare?: (page: Page, index: number) => Promise<void>,
): Promise<readonly Page[]> {
  const pages: Page[] = [];
  while (pages.length < count) {
    const page = await context.newPage();
    await prepare?.(page, pages.length);
    for (const [index, other] of pages.entries())
      await link(await page.evaluateHandle(createEnd, index), await other.evaluateHandle(createEnd, pages.length));
    pages.push(page);
  }
  return pages;
}

async function link(caller: JSHandle<RTCPeerConnection>, callee: JSHandle<RTCPeerConnection>): Promise<void> {
  const answer = await callee.evaluate(describe, await caller.evaluate(describe, null));
  await caller.evaluate((connection, remote) => connection.setRemoteDescription(remote), answer);
  const ends = [caller, callee].map((end) => end.evaluate(untilOpen));
  await Promise.race([Promise.all(ends), Promise.race(ends).then(() => pause(SECOND_END_MS))]);
}

/** Runs inside the page. */
function createEnd(peer: number): RTCPeerConnection {
  const connection = new RTCPeerConnection();
  const channel = connection.createDataChannel("data", { negotiated: true, id: 0 });
  window.takeChannel?.(channel, peer);
  return connection;
}

/** Runs inside the page. */
async function untilOpen(connection: RTCPeerConnection): Promise<void> {
  while (connection.sctp?.state !== "connected") {
    if (connection.connectionState === "failed") throw new Error("Two empty pages could not connect.");
    await new Promise((resolve) => {
      connection.sctp?.addEventListener("statechange", resolve, { once: true });
      connection.addEventListener("connectionstatechange", resolve, { once: true });
    });
  }
}

/** Runs inside the page. Resolves to an offer, or to the answer to `offer`, with all candidates. */
async function describe(connection: RTCPeerConnection, offer: RTCSessionDescriptionInit | null) {
  if (offer !== null) await connection.setRemoteDescription(offer);
  await connection.setLocalDescription();
  while (connection.iceGatheringState !== "complete")
    await new Promise((resolve) => connection.addEventListener("icegatheringstatechange", resolve, { once: true }));
  return connection.localDescription?.toJSON() as RTCSessionDescriptionInit;
}
