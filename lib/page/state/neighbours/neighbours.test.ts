import { expect, test } from "vitest";
import { after, createTestValidator } from "@/lib/page/state/testing/testValidator";
import { peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { Session } from "@/lib/validator/session/session";
import type { Self } from "@/lib/validator/session/state";
import type { Announcement, Channel, Message } from "./messages";
import { openBrowserSeats } from "./neighbours";

/** Two linked validators in two tabs of one browser. */
function openTabs() {
  const channels: Channel[] = [];
  const waiting: { readonly from: Channel | null; readonly data: Message }[] = [];
  /** Delivers messages until none is left. @returns how many there were */
  function deliver(): number {
    let count = 0;
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift(), count++)
      for (const channel of channels)
        if (channel !== next.from) channel.onmessage?.(new MessageEvent("message", { data: next.data }));
    return count;
  }
  function open(seat: number) {
    const { session, grow, show } = createTestValidator();
    const view = viewOf([peerUp(1 - seat)], { seat });
    const peers = view.peers.map((peer) => ({ ...peer, session: `session ${1 - seat}` }));
    session.store.setState({ view: { ...view, peers }, self: { session: `session ${seat}`, purpose: "seat" } as Self });
    const channel: Channel = {
      postMessage: (data) => waiting.push({ from: channel, data }),
      onmessage: null,
      close() {},
    };
    channels.push(channel);
    const deps = { channel, pageId: `page ${seat}`, dateMs: () => 0, after };
    return { grow, show, view, seats: openBrowserSeats(session as Session, () => [], deps) };
  }
  const [ada, ben] = [open(0), open(1)];
  deliver();
  return { ada, ben, deliver, post: (data: Announcement) => waiting.push({ from: null, data }) };
}

test("a tab announces its blocks only while another tab watches them", () => {
  const { ada, ben, deliver } = openTabs();
  const told: number[] = [];
  ben.grow(1);
  expect(deliver()).toBe(0);
  const stop = ada.seats.watchTip((height) => told.push(height));
  deliver();
  ben.grow(2);
  deliver();
  expect(told).toEqual([1, 2]);
  stop();
  deliver();
  ben.grow(3);
  expect(deliver()).toBe(0);
});

test("a watching tab that was closed without a word is no longer served", () => {
  const { ada, ben, deliver } = openTabs();
  ada.seats.watchTip(() => undefined);
  deliver();
  ben.show({ peers: [] });
  deliver();
  ben.grow(3);
  expect(deliver()).toBe(0);
});

test("a tab that has not announced a block yet is a neighbour", () => {
  const { ada, ben, deliver, post } = openTabs();
  const told: number[] = [];
  ben.seats.close();
  ada.grow(4);
  ada.seats.watchTip((height) => told.push(height));
  const { seat, mode, faults, table, seatedFrom } = ben.view;
  const seats = [{ session: "session 1", purpose: "seat", view: { seat, mode, faults, table, seatedFrom } }] as const;
  post({ type: "seats", from: "other page", seats, wantsViews: false, isNew: true });
  deliver();
  expect(ada.seats.isNeighbour(1)).toBe(true);
  expect(told).toEqual([4]);
});
