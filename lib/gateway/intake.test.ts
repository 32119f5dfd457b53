import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { err, ok } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import { createIntake, type Outcome } from "./intake";
import { type ApiCode, refuse } from "./problems";

const NEVER = new AbortController().signal;

/** An intake with a window of two, whose table answers when the test says so. Each letter is a transaction. */
function openIntake() {
  const passed: string[] = [];
  const unanswered: ((code?: ApiCode) => void)[] = [];
  const intake = createIntake(
    {
      submit: ({ payload }) =>
        new Promise<Outcome>((resolve) => {
          const id = new TextDecoder().decode(payload) as TxId;
          passed.push(id);
          unanswered.push((code) => resolve(code ? err(refuse(code, "")) : ok({ id, duplicate: false })));
        }),
    },
    { txs: 2, bytes: 100 },
  );
  return {
    passed: () => passed.join(""),
    async submit(client: string, letters: string, signal = NEVER) {
      const txs = [...letters].map((letter) => ({
        namespace: 0,
        salt: new Uint8Array(),
        payload: Buffer.from(letter),
      }));
      return (await intake.submit(client, txs, signal)).map((each) => (each.ok ? each.value.id : each.error.code));
    },
    /** Refuses the next transactions with these codes, and accepts all that follow. */
    async answer(...codes: readonly ApiCode[]) {
      for (let i = 0; unanswered.length > 0; i++, await turn()) unanswered.shift()?.(codes[i]);
    },
  };
}

test("one client's requests are passed on in order, and another client takes turns with it", async () => {
  const { submit, answer, passed } = openIntake();
  const all = Promise.all([submit("ada", "abc"), submit("ada", "de"), submit("ada", "f"), submit("ben", "X")]);
  expect(passed()).toBe("ab");
  await answer();
  expect([passed(), (await all).flat().join("")]).toEqual(["abcXdef", "abcdefX"]);
});

test("a request that is given up is answered at once, and its rest is never passed on", async () => {
  const { submit, answer, passed } = openIntake();
  const client = new AbortController();
  const [left, next] = [submit("ada", "abcd", client.signal), submit("ada", "e")];
  client.abort();
  expect(await left).toEqual(Array(4).fill("pool-full"));
  await answer();
  expect([passed(), await next]).toEqual(["abe", ["e"]]);
});

test.each<readonly [ApiCode, readonly string[]]>([
  ["pool-full", ["pool-full", "pool-full", "pool-full", "pool-full"]],
  ["oversize", ["oversize", "oversize", "c", "d"]],
])("later transactions overtake one refused with %s only if it will not be sent again", async (code, outcomes) => {
  const { submit, answer } = openIntake();
  const told = submit("ada", "abcd");
  await answer(code, code);
  expect(await told).toEqual(outcomes);
});
