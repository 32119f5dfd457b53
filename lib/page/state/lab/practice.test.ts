/** When a page keeps, runs again and forgets its practice validators. */
import { expect, test } from "vitest";
import type { PageSession } from "@/lib/page/state/pageSession";
import { tabAt } from "@/lib/page/state/testing/testTab";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { keyOf } from "@/lib/protocol/chain/testing/samples";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import type { NodeClient } from "@/lib/validator/session/node";
import type { Self } from "@/lib/validator/session/state";
import { createPractice } from "./practice";
import type { KeptPractice } from "./practiceMemory";

const selfOf = (signingKey: PublicKey | null, why: Self["why"] = null) => ({ signingKey, why }) as Self;

/** A page that has stored one practice validator, and joins with the key of seat 0. */
async function reloaded(view: View, key: PublicKey, keptBy: string = keyOf(0)) {
  const kept = new Map<PublicKey, KeptPractice>([[key, { key, name: "Pip", host: keptBy }]]);
  const host = tabAt({ view }).session;
  const node = { post: () => undefined } as unknown as NodeClient;
  const session: PageSession = { ...tabAt({ view: BEFORE_ALL }).session, node: () => node };
  const practice = createPractice(host, () => session, {
    list: () => [...kept.values()],
    keep: (it) => void kept.set(it.key, it),
    forget: (it) => void kept.delete(it),
    hold: async () => undefined,
  });
  host.store.setState({ self: selfOf(keyOf(0)) });
  await new Promise(setImmediate);
  return { host, session, practice, kept };
}

test.each([
  ["keeps that validator's key if it is in the validator set", viewOf([]), keyOf(1), 1],
  ["keeps that validator's key if the table is still loading", BEFORE_ALL, keyOf(1), 1],
  ["does not run that validator again if it is not in the validator set", viewOf([]), keyOf(9), 0],
])("when the server refuses an extra in-page validator, the page %s", async (_, view, key, count) => {
  const { session, practice, kept } = await reloaded(view, key);
  expect(practice.sessions()).toEqual([session]);
  session.store.setState({ self: selfOf(null, "no-seat") });
  expect(practice.sessions()).toEqual([]);
  expect(kept.size).toBe(count);
});

test("a reloaded page does not start the extra in-page validators that another page created", async () => {
  const { practice, kept } = await reloaded(viewOf([]), keyOf(1), keyOf(2));
  expect([practice.sessions().length, kept.size]).toEqual([0, 1]);
});

test("a tab that is still waiting for a seat restarts the extra validators that it hosts, and records their host as an observer", async () => {
  const standingIn = viewOf([{ type: "mode", mode: { type: "observing", why: "standing-in" } }], { seat: null });
  const { host, practice, kept } = await reloaded(BEFORE_ALL, keyOf(1));
  host.store.setState({ view: standingIn });
  expect(practice.sessions()).toHaveLength(1);
  expect(kept.get(keyOf(1))?.host).toBe("observer");
});
