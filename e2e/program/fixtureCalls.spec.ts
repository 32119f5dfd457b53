/** The arguments of the fixture's calls, and an app's own transactions, on tabs and on a devnet. */
import { readFile } from "node:fs/promises";
import type { TestInfo } from "@playwright/test";
import { createClient } from "@/extras/sdk/index";
import { expect, type Tab, test, type Validator } from "@/lib/playwright/index";
import { reportFailure } from "@/lib/playwright/report";

test.use({ roundtableServer: `http://localhost:${process.env.ROUNDTABLE_E2E_PORT}` });

for (const kind of ["tabs", "a devnet"])
  test(`two buyers race across a partition of ${kind}, in the app's namespace`, async ({ roundtable }) => {
    const net = kind === "tabs" ? null : await roundtable.devnet();
    const validators = net?.validators ?? (await roundtable.open(4, { api: true }));
    const [alfa, bravo, charlie, delta] = validators;
    const client = createClient(net?.link ?? (await (alfa as Tab).link()));
    // Not text, and nearly as large as the table allows.
    const bytes = Uint8Array.from({ length: 65_000 }, (_, at) => 255 - at);
    const salt = Uint8Array.of(0, 7);

    const earlier = await alfa.submit("<b>open</b>\nthe shop", 7);
    await expect(validators).toFinalize(earlier.id);
    await roundtable.partition([alfa, bravo], [charlie, delta]);
    const first = await alfa.submit("seat 7 for Uma 🎟", 42);
    const second = await delta.submit(bytes, 42, salt);
    const row = (namespace: number, { id }: { id: string }, payload: string) =>
      `N ${namespace} ${id.slice(0, 8)} ${payload}`;
    const [head, opening] = ["block namespace id payload", row(7, earlier, '"<b>open</b> the shop"')];
    const uma = row(42, first, '"seat 7 for Uma 🎟"');
    const dov = row(42, second, `65000 B: 0x${Buffer.from(bytes.subarray(0, 60)).toString("hex")}…`);
    await expect.poll(() => attachedAt(alfa)).toEqual(["Final: 1", head, opening, "Waiting: 1", head, uma]);
    await expect.poll(() => attachedAt(delta)).toEqual(["Final: 1", head, opening, "Waiting: 1", head, dov]);
    await roundtable.heal();

    for (const { id } of [first, second]) await expect(validators).toFinalize(id);
    const places = await Promise.all([first, second].map(async ({ id }) => Object(await alfa.transaction(id)).index));
    const raced = places[0] < places[1] ? [uma, dov] : [dov, uma];
    await expect.poll(() => attachedAt(alfa)).toEqual(["Final: 3", head, opening, ...raced, "Waiting: 0"]);
    // An ID covers the payload, the namespace and the salt.
    expect(await client.submit("seat 7 for Uma 🎟", 42)).toMatchObject({ id: first.id });
    expect(await client.submit(bytes, 42, salt)).toMatchObject({ id: second.id });
    await expect(alfa.submit("seat 8", salt as never)).rejects.toThrow("want a namespace");
    await expect(alfa.submit({ seat: 8 } as never)).rejects.toThrow("want a payload");
    await expect(alfa.submit("")).rejects.toThrow("empty payload");
  });

/** The lines of `transactions.txt` that a failure would attach, without the validator's name, the padding and the heights. */
async function attachedAt(validator: Validator): Promise<readonly string[]> {
  const outputPath = (name: string) => test.info().outputPath(name);
  await reportFailure({ status: "failed", attachments: [], outputPath } as unknown as TestInfo, [validator], []);
  const text = await readFile(outputPath("transactions.txt"), "utf8");
  return text
    .replaceAll(` at ${validator.name}`, "")
    .replace(/ +/g, " ")
    .replace(/^[1-9]\d* /gm, "N ")
    .trimEnd()
    .split("\n");
}

test("recentTransactions lists the newest final transactions in order, also below many empty blocks", async ({
  roundtable,
}) => {
  const [ada] = (await roundtable.devnet({ seats: 1 })).validators;
  const ids: string[] = [];
  while (ids.length < 21) ids.push((await ada.submit(`order ${ids.length}`)).id);
  const last = ids.at(-1) ?? "";
  await expect(ada).toFinalize(last);
  const { height } = Object(await ada.transaction(last));
  await ada.round(height + 17);
  const { final, finalCount } = await ada.recentTransactions();
  expect([final.map(({ id }) => id), final.at(-1)?.height, finalCount]).toEqual([ids.slice(1), height, 21]);
});

test("every call refuses an argument or option that it does not know", async ({ roundtable }) => {
  const [ada] = await roundtable.open(1);
  const devnet = await roundtable.devnet({ seats: 1, evm: true });
  const [alfa] = devnet.validators;
  const id = "0".repeat(64);
  const during = () => undefined;
  const allArguments: Readonly<Record<string, readonly unknown[]>> = {
    "roundtable.open": [1, {}],
    "roundtable.watch": [ada],
    "roundtable.join": [ada],
    "roundtable.failRound": ["sign", ada, { during }],
    "roundtable.devnet": [{}],
    "roundtable.partition": [[ada], [alfa]],
    "validator.submit": ["pay", 1, Uint8Array.of(1)],
    "validator.delay": [1],
    "validator.inject": [{ type: "pause" }],
    "validator.heal": ["pause"],
    "validator.round": [1],
    "validator.trace": ["final"],
    "validator.order": [1, 0],
    "validator.blockId": [1],
    "validator.transaction": [id],
    "devnet.failRound": ["sign", { during }],
    "devnet.partition": [[ada], [alfa]],
    "devnet.lag": [1],
    "devnet.outage": [503],
    "devnet.censor": [{ from: devnet.accounts[0].address }],
  };
  const owners = [
    ["roundtable", roundtable],
    ["validator", ada],
    ["validator", alfa],
    ["devnet", devnet],
  ] as const;
  for (const [kind, owner] of owners)
    for (const [name, method] of Object.entries(owner).filter(([, it]) => typeof it === "function")) {
      const call = `${kind}.${name}`;
      const refusal = new RegExp(`^${call}\\(.*\\) got 'surplus'`);
      await expect(method(...(allArguments[call] ?? []), "surplus"), call).rejects.toThrow(refusal);
    }

  const surplus = { surplus: 1 } as never;
  const mistakes: readonly (readonly [() => unknown, string])[] = [
    [() => roundtable.open(1, surplus), 'roundtable.open(seats, options) got the unknown option "surplus"'],
    [() => roundtable.open(1, { seats: 2 } as never), 'unknown option "seats"'],
    [() => roundtable.open(1, true as never), "got true, want an object"],
    [() => roundtable.open(1, { params: 5 as never }), "got 5, want an object as params"],
    [() => roundtable.open(1, { params: surplus }), "surplus"],
    [() => roundtable.open(undefined as never), "want a number of seats"],
    [() => roundtable.devnet(surplus), 'no option "surplus"'],
    [() => roundtable.failRound("sign", surplus), 'unknown option "surplus"'],
    [() => roundtable.failRound("sign", devnet, { during, surplus } as never), 'unknown option "surplus"'],
    [() => roundtable.failRound("sign", { during } as never, { during }), "as argument 3"],
    [() => devnet.failRound("sign", { timeout: 5 } as never), "timeout without during"],
    [() => devnet.censor({ to: id, surplus } as never), 'unknown field "surplus"'],
    [() => ada.inject({ type: "pause", forMs: 5 } as never), 'validator.inject(fault) got the unknown field "forMs"'],
    [() => alfa.heal("partition" as never), "got 'partition', want"],
    [() => alfa.heal({ type: "pause" } as never), "want a fault that inject has returned"],
    [() => expect(ada).toFinalize(id, surplus), 'toFinalize(id, options) got the unknown option "surplus"'],
    [() => expect(ada).not.toFinalize(id, 500 as never), "got 500, want an object"],
    [() => expect(ada).toFinalize(...([id, {}, "surplus"] as unknown as [string])), "'surplus' as argument 3"],
    [() => expect([ada]).toAgree(surplus), 'toAgree(options) got the unknown option "surplus"'],
    [() => expect([ada]).toAgree(alfa as never), "toAgree(options) got"],
  ];
  for (const [mistake, words] of mistakes) await expect(async () => mistake()).rejects.toThrow(words);
  // As `.then(ada.resume)` calls it after a promise without a value.
  await ada.resume(...([undefined] as unknown as []));
});
