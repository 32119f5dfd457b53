/** Programs at a table: through the web server, and through a gateway that is killed while they submit. */
import { expect } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { expectValidating, READY_MS, startGateway, startHeadless } from "@/e2e/helpers/processes";
import { batchResponseSchema, blocksSchema, transactionStateSchema } from "@/extras/gateway/schemas";

test("a table with the HTTP API enabled accepts transactions at the web server's address", async ({
  network: { room },
  baseURL,
  workspace,
}) => {
  const origin = baseURL ?? "";
  const code = await room({ seats: 1, api: true });
  const seat = startHeadless(workspace, origin, code, "ada");
  await expectValidating(seat);
  const table = `${origin}/api/v1/tables/${code}`;
  await expect
    .poll(async () => (await fetch(`${origin}/api/v1/ready?table=${code}`)).status, { timeout: READY_MS })
    .toBe(200);
  const submitted = await fetch(`${table}/transactions`, {
    method: "POST",
    body: JSON.stringify({ text: "pay ada 5" }),
  });
  const { id } = (await submitted.json()) as { readonly id: string };
  expect(submitted.status).toBe(202);
  const state = async () => transactionStateSchema.parse(await (await fetch(`${table}/transactions/${id}`)).json());
  await expect.poll(async () => (await state()).type).toBe("final");
});

test("every accepted transaction is finalized exactly once, although the gateway is killed twice", async ({
  network: { room },
  baseURL,
  workspace,
}) => {
  const origin = baseURL ?? "";
  const code = await room({ seats: 1 });
  const seat = startHeadless(workspace, origin, code, "ada");
  const gateway = await startGateway(workspace, origin, code);
  await expectValidating(seat);

  const accepted: string[] = [];
  for (let part = 0; part < PARTS; part++) {
    // Killed in the middle of a batch, whose response is lost then: it is submitted again, as a program would.
    const killed = part === 3 || part === 7 ? gateway.kill().then(gateway.start) : undefined;
    accepted.push(...(await submitAll(gateway.table, part)));
    await killed;
  }
  expect(new Set(accepted).size).toBe(PARTS * PER_PART);
  const missing = async () => {
    const final = await idsOf(gateway.table);
    expect(new Set(final).size).toBe(final.length);
    return accepted.filter((id) => !final.includes(id)).length;
  };
  await expect.poll(missing, { timeout: READY_MS }).toBe(0);
});

test("a gateway serves blocks only if the chain matches the checkpoint in its table URL", async ({
  network: { room },
  baseURL,
  workspace,
}) => {
  const origin = baseURL ?? "";
  const code = await room({ seats: 1 });
  const seat = startHeadless(workspace, origin, code, "ada");
  await expect.poll(() => seat.of("block").length, { timeout: READY_MS }).toBeGreaterThan(0);
  const [{ networkId } = { networkId: "" }] = seat.of("sealed");
  const follow = async (blockId: string) => {
    const link = `${origin}/r/${code}#${networkId}.1.${blockId}`;
    const { table } = await startGateway(workspace, origin, code, link);
    return async () => ((await ask(`${table}/blocks?from=1`)) as { blocks: readonly unknown[] } | null)?.blocks.length;
  };
  const [other, own] = [await follow("ab".repeat(32)), await follow(seat.of("block")[0]?.id ?? "")];
  await expect.poll(own, { timeout: READY_MS }).toBeGreaterThan(0);
  expect(await other()).toBeFalsy();
});

const PARTS = 10;
const PER_PART = 100;

/** Submits until every transaction of a part is accepted. */
async function submitAll(table: string, part: number): Promise<readonly string[]> {
  const transactions = Array.from({ length: PER_PART }, (_, i) => ({ text: `${part}/${i}` }));
  let ids: readonly string[] = [];
  const submit = async (): Promise<number> => {
    const response = await ask(`${table}/transactions/batch`, JSON.stringify({ transactions }));
    const { results } = response === null ? { results: [] } : batchResponseSchema.parse(response);
    ids = results.flatMap((result) => ("id" in result ? [result.id] : []));
    return ids.length;
  };
  await expect.poll(submit, { timeout: READY_MS }).toBe(PER_PART);
  return ids;
}

/** All transactions of the table in their order; those of before, while the gateway is away. */
async function idsOf(table: string): Promise<readonly string[]> {
  const ids: string[] = [];
  for (let from = 1; ; ) {
    const response = await ask(`${table}/blocks?from=${from}&count=256`);
    const { blocks, next } = response === null ? { blocks: [], next: from } : blocksSchema.parse(response);
    if (blocks.length === 0) return ids;
    ids.push(...blocks.flatMap(({ txIds }) => txIds));
    from = next;
  }
}

/** The JSON of a response; null for a refusal, or if nobody answers. */
async function ask(url: string, body?: string): Promise<unknown> {
  try {
    const response = await fetch(url, body === undefined ? {} : { method: "POST", body });
    return response.ok ? await response.json() : null;
  } catch {
    return null;
  }
}
