/** What networks put between tabs, and how a tab says which way its links take. */
import { type BrowserContext, expect, type Page } from "@playwright/test";
import { type Actor, JOIN_MS } from "./actors";

/** WebRTC may use only TURN servers, of which there are none. That is what a network without UDP leaves. */
export const withoutUdp = (context: BrowserContext): Promise<unknown> =>
  context.addInitScript(() => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super({ ...configuration, iceTransportPolicy: "relay" });
      }
    };
  });

/** No socket of these tabs reaches the server's relay. */
export const withoutRelay = (tabs: BrowserContext | Page): Promise<void> =>
  tabs.routeWebSocket(/\/relay\?/, (socket) => socket.close());

export async function expectRelayed(actor: Actor, links: number, timeout = JOIN_MS): Promise<void> {
  const relayed = async () => (await actor.status()).peers.filter((peer) => peer.isThroughServer).length;
  await expect.poll(relayed, { message: `${actor.name}'s links through the server`, timeout }).toBe(links);
}
