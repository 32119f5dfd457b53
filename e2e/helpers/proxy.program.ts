/** A program with the SDK, for proxy.spec.ts. It has its own process, which trusts the certificate of the test's nginx. */
import { createClient } from "@/extras/sdk/index";

const [link = "", id = ""] = process.argv.slice(2);
const { origin, hash } = new URL(link);
const client = createClient({ url: origin, table: link });

const { height } = await client.waitForReceipt({ id });
const { body } = await client.getBlock({ height });
// 1.4 MB as JSON, which is more than nginx takes by default.
const batch = await client.submitBatch(Array.from({ length: 12 }, (_, i) => `${i}`.padEnd(60_000)));

async function post(path: string, body: string) {
  return (await fetch(`${origin}/api/v1/tables/${hash.slice(1)}/${path}`, { method: "POST", body })).json();
}

const seen = {
  verified: new TextDecoder().decode(body[0]?.payload),
  accepted: batch.filter((result) => "id" in result).length,
  waited: (await post("transactions?wait=final", '{"text":"from a tab"}')).type,
  tooLarge: (await post("transactions/batch", " ".repeat(4 * 1024 * 1024 + 1))).code,
};
process.stdout.write(JSON.stringify(seen));
