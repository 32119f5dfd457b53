import { describe, expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { SessionId } from "@/lib/network/signaling/fields";
import { generateSigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import type { MeshEvent } from "./ports";
import { createSharedViews, FOLLOWED_MS, type SharedViewEvent } from "./sharedViews";

/** Tabs whose signals reach all others, as a neighbour would pass them on; `change` is what it does to them. */
async function room(names: number, change = (bytes: Bytes) => bytes) {
  const handlers: ((event: MeshEvent) => void)[] = [];
  const clock = { nowMs: 0 };
  const posted: Bytes[] = [];
  const deliver = (bytes: Bytes) => {
    for (const handler of [...handlers]) handler({ type: "forwardedSignal", bytes: change(bytes) });
  };
  const tabs = [];
  for (let at = 0; at < names; at++) {
    const sessionKey = await generateSigningKey(crypto.subtle);
    const session = toHex(sessionKey.publicKey) as SessionId;
    const strangers = new Set<SessionId>();
    const mesh = {
      mayRead: (other: SessionId) => !strangers.has(other),
      on: (handler: (event: MeshEvent) => void) => {
        handlers.push(handler);
        return () => void handlers.splice(handlers.indexOf(handler), 1);
      },
      post(_to: SessionId | null, bytes: Bytes) {
        posted.push(bytes);
        deliver(bytes);
      },
    };
    const verifier = createVerifier(crypto.subtle);
    const sharedViews = createSharedViews({
      session,
      room: "7QK4MZ2X",
      sessionKey,
      verifier,
      mesh,
      nowMs: () => clock.nowMs,
    });
    const events: SharedViewEvent[] = [];
    sharedViews.on((event) => events.push(event));
    tabs.push({ session, sharedViews, events, strangers });
  }
  return { tabs: tabs as [(typeof tabs)[0], (typeof tabs)[0], ...typeof tabs], clock, posted, deliver };
}

describe("a tab that shares its current view with following tabs", () => {
  test("sends the view and then each change, until the follower's subscription expires", async () => {
    const { tabs, clock } = await room(3);
    const [ada, ben, cai] = tabs;
    ada.sharedViews.display("v=lab");
    ben.sharedViews.ask(ada.session);
    const seen = (query: string) => ({ type: "seen", from: ada.session, query });
    await expect.poll(() => ben.events).toEqual([seen("v=lab")]);
    expect(ada.events).toEqual([{ type: "followed", by: ben.session }]);
    ada.sharedViews.display("v=chain&page=b3");
    await expect.poll(() => ben.events).toEqual([seen("v=lab"), seen("v=chain&page=b3")]);
    expect(cai?.events).toEqual([]);
    clock.nowMs = FOLLOWED_MS + 1;
    ada.sharedViews.display("v=pool");
    ben.sharedViews.ask(ada.session);
    await expect.poll(() => ben.events.at(-1)).toEqual(seen("v=pool"));
    expect(ben.events).toHaveLength(3);
  });

  test("P42: sends nothing to a follower whose read access was revoked", async () => {
    const { tabs, posted } = await room(3);
    const [ada, ben, cai] = tabs;
    ben.sharedViews.ask(ada.session);
    await expect.poll(() => ada.events).toHaveLength(1);
    ada.strangers.add(ben.session);
    ada.sharedViews.display("v=chain&page=b3");
    ben.sharedViews.ask(ada.session);
    cai?.sharedViews.ask(ada.session);
    await expect.poll(() => cai?.events).toHaveLength(1);
    // Three requests, and one response.
    expect([ben.events, posted.length]).toEqual([[], 4]);
  });

  test("ignores modified, replayed and malformed messages", async () => {
    const changed = await room(2, (bytes) => {
      const text = new TextDecoder().decode(bytes);
      return new TextEncoder().encode(text.replace("v=lab", "v=pool")) as Bytes;
    });
    const [ada, ben] = changed.tabs;
    ada.sharedViews.display("v=lab");
    ben.sharedViews.ask(ada.session);
    await expect.poll(() => ada.events).toHaveLength(1);
    await expect.poll(() => changed.posted).toHaveLength(2);
    expect(ben.events).toEqual([]);

    const { tabs, posted, deliver } = await room(2);
    tabs[0].sharedViews.display("v=lab");
    tabs[1].sharedViews.ask(tabs[0].session);
    await expect.poll(() => tabs[1].events).toHaveLength(1);
    for (const bytes of [...posted]) deliver(bytes);
    deliver(new TextEncoder().encode("{") as Bytes);
    tabs[0].sharedViews.display("v=learn");
    await expect.poll(() => tabs[1].events).toHaveLength(2);
  });
});
