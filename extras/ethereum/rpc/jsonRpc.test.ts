import { expect, test } from "vitest";
import { respond } from "./jsonRpc";
import { BATCH_REQUESTS_MAX, FEE_PERCENTILES_MAX, REQUEST_BYTES_MAX } from "./limits";

const requestOf = (...params: unknown[]) => ({ jsonrpc: "2.0", id: 1, method: "any", params });
const ask = async (text: string): Promise<unknown> =>
  JSON.parse(
    await respond(
      text,
      () => () => "done",
      () => expect.unreachable(),
    ),
  );

const KEY = `0x${"00".repeat(32)}`;

test.each([
  ["access lists", [requestOf({ accessList: [{ storageKeys: Array(Math.floor(REQUEST_BYTES_MAX / 70)).fill(KEY) }] })]],
  ["fee histories", Array(BATCH_REQUESTS_MAX).fill(requestOf("0x1", "latest", Array(FEE_PERCENTILES_MAX).fill(1)))],
])("the largest batch of %s is within the limits of JSON", async (_, batch) => {
  expect(await ask(JSON.stringify(batch))).toMatchObject(batch.map(() => ({ result: "done" })));
});

test.each([
  ["[".repeat(129), "got JSON that is nested too deeply, want at most 128 levels"],
  [JSON.stringify(requestOf(Array(250_000).fill(0))), "got too many JSON values, want at most 250000"],
])("a request beyond the limits of JSON is invalid (%#)", async (text, why) => {
  expect(await ask(text)).toMatchObject({ id: null, error: { code: -32600, message: `request too large: ${why}` } });
});
