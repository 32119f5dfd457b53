/** Submissions to a devnet through HTTP, the SDK and the commands, each until the last transaction is final. */
import { createClient } from "@/extras/sdk/client";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { command, KEY, prepareCommands, request, SERVER_ENV, textsOf } from "./calls";
import type { Input, Stopwatch } from "./stopwatch";

const BATCH = 1_000;
/** A sealed transaction costs about ten times as much as a plain one. */
const SEALED_SHARE = 1 / 20;

export async function timeSubmissions({ transactions }: Input, { once, often }: Stopwatch): Promise<void> {
  await prepareCommands("submit", "follow");
  const devnet = startEvmDevnet(["--preset", "fast"], SERVER_ENV);
  try {
    const { link, api } = await devnet.ready;
    const client = createClient({ url: link, table: link, key: KEY });
    const submit = (label: string, count: number, ...args: readonly string[]) =>
      command("submit", ["--room", link, ...args], textsOf(label, count).join("\n"));
    await request(`${api}/transactions?wait=final`, { text: "warm-up" });

    await once("HTTP: batches with wait=final", async () => {
      for (const texts = textsOf("http", transactions); texts.length > 0; )
        await request(`${api}/transactions/batch?wait=final`, {
          transactions: texts.splice(0, BATCH).map((text) => ({ text })),
        });
    });
    await once("SDK: submitBatch, and the last receipt", async () => {
      const last = (await client.submitBatch(textsOf("batch", transactions))).at(-1);
      if (last === undefined || !("id" in last)) throw new Error("The batch was refused.");
      await client.waitForReceipt(last);
    });
    await once("SDK: submit, all at once, and the last receipt", async () => {
      const all = await Promise.all(textsOf("each", transactions).map((text) => client.submit(text)));
      for (const last of all.slice(-1)) await client.waitForReceipt(last);
    });
    await once("command: submit", () => submit("lines", transactions));
    await once("command: submit, the same lines again", () => submit("lines", transactions, "--resume"));
    await once("command: submit --wait", () => submit("waited", transactions, "--wait"));
    const sealed = Math.ceil(SEALED_SHARE * transactions);
    await once("command: submit --sealed, a twentieth", () => submit("sealed", sealed, "--sealed"));
    await once("command: follow --once, all of these", () => command("follow", ["--room", link, "--once"]));
    for (const path of ["live/status", "live/pool", "evidence"])
      await often(`HTTP: ${path}`, () => request(`${api}/${path}`));
  } finally {
    await devnet.stop();
  }
}
