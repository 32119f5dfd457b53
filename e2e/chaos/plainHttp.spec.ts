/** Over plain http a browser has no Web Locks, which elsewhere say whether a seat is in use. */

import { expect } from "@playwright/test";
import { type Actor, copyOf, createNetwork, expectBlocks, expectFinal, expectRole } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { plainOf, SWITCHES } from "@/e2e/helpers/plainHttp";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";

test("without Web Locks (plain http), a duplicate of a validator's tab votes only after the original tab closes", async ({
  startBrowser,
  baseURL,
}) => {
  const { context } = await startBrowser(undefined, SWITCHES);
  const plain = createNetwork(context, plainOf(baseURL));
  const code = await createNetwork(context, baseURL ?? "").room({ seats: 4, preset: "live" });
  const actors: Actor[] = [];
  for (let i = 0; i < 4; i++) actors.push(await plain.tab(code, "?new"));
  for (const actor of actors) await expectRole(actor, "validating");
  const [ada, ben] = actors as [Actor, Actor];
  const { seat } = await ada.status();
  const copy = plain.adopt(await copyOf(ada.page));
  await expectRole(copy, "observing");
  expect(await copy.status()).toMatchObject({ seat: null, why: "seat-in-use" });
  await expectBlocks(ada, 2);
  const votes = await ada.trace("counted");
  await ada.page.close();
  await expectRole(copy, "validating");
  expect((await copy.status()).seat).toBe(seat);
  const { id } = await ben.submit("with the copy in the seat");
  await expectFinal(copy, id);
  await expectOneVotePerSlot([ben, copy], votes);
});
