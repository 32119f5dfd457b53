/** An app's own transactions in the fixture, on tabs and on a devnet. */
import { expect, type Tab, test } from "@/lib/playwright/index";
import { createClient } from "@/lib/sdk/index";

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

    await roundtable.partition([alfa, bravo], [charlie, delta]);
    const first = await alfa.submit("seat 7 for Uma 🎟", 42);
    const second = await delta.submit(bytes, 42, salt);
    await roundtable.heal();

    for (const { id } of [first, second]) await expect(validators).toFinalize(id);
    // An ID covers the payload, the namespace and the salt.
    expect(await client.submit("seat 7 for Uma 🎟", 42)).toMatchObject({ id: first.id });
    expect(await client.submit(bytes, 42, salt)).toMatchObject({ id: second.id });
    await expect(alfa.submit("seat 8", salt as never)).rejects.toThrow("want a namespace");
    await expect(alfa.submit({ seat: 8 } as never)).rejects.toThrow("want a payload");
    await expect(alfa.submit("")).rejects.toThrow("empty payload");
  });
