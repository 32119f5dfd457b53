import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { ok } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import { createIntake } from "./intake";

/** An intake with a window of three, whose table answers when the test says so. Each letter is a transaction. */
function openIntake() {
  const passed: string[] = [];
  const unanswered: (() => void)[] = [];
  const intake = createIntake(
    {
      submit: (txs) =>
        new Promise((resolve) => {
          const ids = txs.map(({ payload }) => new TextDecoder().decode(payload) as TxId);
          passed.push(...ids);
          unanswered.push(() => resolve(ids.map((id) => ok({ id, duplicate: false }))));
        }),
    },
    { txs: 3, bytes: 100 },
  );
  return {
    passed: () => passed.join(""),
    submit(client: string, letters: string) {
      const txs = [...letters].map((letter) => ({
        namespace: 0,
        salt: new Uint8Array(),
        payload: Buffer.from(letter),
      }));
      const { outcomes, giveUp } = intake.submit(client, txs, Number.POSITIVE_INFINITY);
      return { giveUp, told: outcomes.then((all) => all.map((each) => (each.ok ? each.value.id : each.error.code))) };
    },
    async answer() {
      for (; unanswered.length > 0; await turn()) unanswered.shift()?.();
    },
  };
}

test("one client's requests are passed on in order, and another client takes turns with it", async () => {
  const { submit, answer, passed } = openIntake();
  const all = [submit("ada", "ab"), submit("ada", "cdef"), submit("ada", "g"), submit("ben", "X")];
  expect(passed()).toBe("ab");
  await answer();
  const told = await Promise.all(all.map((each) => each.told));
  expect([passed(), told.flat().join("")]).toEqual(["abcdefXg", "abcdefgX"]);
});

test("a waiting request that is given up is answered at once, is never passed on, and holds no later one back", async () => {
  const { submit, answer, passed } = openIntake();
  submit("ada", "ab");
  const [left, next] = [submit("ada", "cd"), submit("ada", "e")];
  left.giveUp();
  expect([await left.told, passed()]).toEqual([["pool-full", "pool-full"], "abe"]);
  await answer();
  expect([passed(), await next.told]).toEqual(["abe", ["e"]]);
});
