/**
 * A seat whose holder means ill: a process with a real seat and its real key, linked to three honest tabs like any other,
 * which floods them, lies about heights, forges certificates or reads nothing. What is provable costs it its links and
 * is named; what is not costs it at most its own turn. Finality among the honest goes on.
 */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, JOIN_MS } from "@/e2e/helpers/actors";
import { LANES } from "@/lib/network/links/lanes";
import type { LinkDownCode } from "@/lib/trace/linkFacts";
import { BURST_MAX, MESSAGES_PER_SECOND } from "@/lib/validator/runtime/allowance";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { expectAllWell, FINAL_MS, seatOf, submitted, test, viewOf } from "./besideMallory";
import type { DeedName } from "./hostile/deeds";

/**
 * One lie for each honest tab, and what its teller is named for, whose link is gone then. Null: the set of validators may
 * have changed by such a height, so nobody can tell yet, and nobody heeds it (P33).
 */
const LIES: readonly { readonly what: string; readonly deeds: readonly (readonly [DeedName, string | null])[] }[] = [
  {
    what: "claims heights that do not exist",
    deeds: [
      ["claim a height", "malformed"],
      ["prove a height", null],
      ["send garbage", "malformed"],
    ],
  },
  {
    what: "forges certificates",
    deeds: [
      ["announce too few", "bad-certificate"],
      ["announce one as many", "bad-signature"],
      ["announce strangers", "bad-signature"],
    ],
  },
];

/** Blocks that a tab on a busy machine may be behind the others for a moment; a lie claims a million. */
const BEHIND_MAX = 100;

for (const { what, deeds } of LIES)
  test(`a validator that ${what} misleads no peer, and is blamed where the lie is provable`, async ({ table }) => {
    const { honest, mallory, liar } = table;
    const accepted = [...(await submitted(honest, "before"))];
    for (const [i, [deed, code]] of deeds.entries()) {
      const actor = honest[i] as Actor;
      await mallory.does(deed, await seatOf(actor));
      if (code !== null) await expectNamed(actor, liar, code);
    }
    accepted.push(...(await submitted(honest, "after")));
    await expectAllWell(table, accepted);
    for (const [i, [, code]] of deeds.entries()) {
      const actor = honest[i] as Actor;
      if (code === null) expect(await actor.trace("blamed")).toEqual([]);
      for (const { by } of await actor.trace("behind")) expect(by).toBeLessThan(BEHIND_MAX);
    }
  });

test("a validator that reuses signatures for a forged block is blamed, and its victim syncs from others", async ({
  table,
}) => {
  const { honest, mallory, liar } = table;
  const [ada, ben, cai] = honest;
  await mallory.does("serve false blocks", await seatOf(cai));
  await cai.page.evaluate(() => (window.roundtable as RoundtableApi).leave());
  // With cai away the liar is one of the quorum: in all else it does what it should.
  await expectBlocks(ada, 5, FINAL_MS);
  const { tip } = await ada.status();
  await ada.pause();
  await ben.pause();
  await cai.page.evaluate(() => (window.roundtable as RoundtableApi).rejoin());
  await expectNamed(cai, liar, "bad-certificate");
  expect((await cai.status()).tip.height).toBeLessThan(tip.height);

  await ada.resume();
  await ben.resume();
  await expect.poll(() => cai.blockId(tip.height), { message: "cai catches up", timeout: FINAL_MS }).toBe(tip.id);
  await mallory.does("announce another block", await seatOf(ada));
  await expectNamed(ada, liar, "bad-signature");
  await expectAllWell(table, await submitted(honest, "with the true chain"));
});

test("a validator that floods its peers is rate-limited and reported, and blocks are still finalized", async ({
  table,
}) => {
  const { honest, mallory, liar } = table;
  const [ada] = honest;
  const sent = new Map<Actor, number>();
  // One tab at a time. Three flooded tabs on two CPUs each process about as many messages as the rate limit allows, so
  // the limit on their CPU time would apply first, and that limit reports nothing.
  for (const actor of honest) {
    await mallory.does("flood", await seatOf(actor));
    const limited = async () => (await actor.trace("limited")).map(({ seat }) => seat);
    await expect.poll(limited, { message: `${actor.name} limits the flooder`, timeout: FINAL_MS }).toContain(liar);
    expect(new Set(await limited())).toEqual(new Set([liar]));
    sent.set(actor, await mallory.does("end the flood", await seatOf(actor)));
  }
  for (const actor of honest) await mallory.does("flood", await seatOf(actor));
  const accepted = await submitted(honest, "during the flood");
  for (const id of accepted) await expectFinal(ada, id, FINAL_MS);
  await expectBlocks(ada, 3, FINAL_MS);

  for (const actor of honest) {
    const seat = await seatOf(actor);
    const read = async () =>
      (await actor.trace("message")).filter(({ direction, from }) => direction === "in" && from === liar);
    // The tab has used the break to read the first flood, so the second one must first exceed the allowance again.
    const unread = async () =>
      (sent.get(actor) ?? 0) + (await mallory.does("count the flood", seat)) - (await read()).length;
    await expect.poll(unread, { message: `the flood outruns ${actor.name}`, timeout: FINAL_MS }).toBeGreaterThan(0);
    const came = await read();
    const seconds = ((came.at(-1)?.at ?? 0) - (came[0]?.at ?? 0)) / 1_000;
    expect(came.length).toBeGreaterThan(BURST_MAX);
    expect(came.length).toBeLessThanOrEqual(BURST_MAX + MESSAGES_PER_SECOND * (seconds + 1));
    await mallory.does("end the flood", seat);
  }
  await expectAllWell(table, accepted);
});

/** A seat's window of blocks is 5 MiB; as much again, and it stands still. */
const BODIES = 160;
const BODY_CHARS = 60_000;
const QUEUES_BYTES_MAX = Object.values(LANES).reduce((sum, { queueBytesMax }) => sum + queueBytesMax, 0);

const DEAF: readonly (readonly [string, "read nothing" | "SIGSTOP", LinkDownCode])[] = [
  ["stays connected but processes no messages", "read nothing", "slow"],
  ["is suspended by SIGSTOP", "SIGSTOP", "silent"],
];

for (const [what, how, code] of DEAF)
  test(`a validator that ${what} is disconnected, and its peer's send queue stays bounded`, async ({ table }) => {
    const { honest, mallory, liar } = table;
    const [ada] = honest;
    if (how === "SIGSTOP") mallory.signal(how);
    else await mallory.does(how, await seatOf(ada));
    const accepted: string[] = [];
    for (let n = 0; n < BODIES; n++) accepted.push((await ada.submit(String(n).padEnd(BODY_CHARS, "."))).id);
    const gone = async () => (await ada.trace("peerDown")).filter(({ seat }) => seat === liar).map((it) => it.code);
    await expect.poll(gone, { message: "its link goes", timeout: FINAL_MS }).toContain(code);

    const waited = (await ada.trace("links")).flatMap(({ links }) => links.map(({ queuedBytes }) => queuedBytes));
    if (how === "read nothing") expect(Math.max(...waited)).toBeGreaterThan(0);
    expect(Math.max(...waited)).toBeLessThanOrEqual(QUEUES_BYTES_MAX);
    for (const { blamed } of (await viewOf(ada)).seats) expect(blamed).toBe(null);
    await expectAllWell(table, accepted);
    if (how === "SIGSTOP") mallory.signal("SIGCONT");
  });

/** All that a neighbour sees of a lie: named once, with its code, on the screen too; the link gone, and nothing to catch up with. */
async function expectNamed(actor: Actor, liar: number, code: string): Promise<void> {
  const named = async () => (await actor.trace("blamed")).map((event) => ({ seat: event.seat, code: event.code }));
  await expect
    .poll(named, { message: `${actor.name} names seat ${liar}`, timeout: JOIN_MS })
    .toEqual([{ seat: liar, code }]);
  await expect
    .poll(async () => (await actor.status()).peers.map(({ seat }) => seat), { message: "its link is gone" })
    .not.toContain(liar);
  const shown = async () => (await viewOf(actor)).seats.map(({ blamed }) => blamed?.code ?? null);
  await expect
    .poll(shown, { message: "the page of a tab that is behind hears of it a little later" })
    .toEqual([0, 1, 2, 3].map((seat) => (seat === liar ? code : null)));
  for (const { by } of await actor.trace("behind")) expect(by).toBeLessThan(BEHIND_MAX);
}
