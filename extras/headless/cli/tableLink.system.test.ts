/** E17: the links of two executors, over whole sessions and TCP. */
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { openHeadless } from "@/extras/headless/headless";
import { assert } from "@/lib/base/assert";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { EXECUTOR_BYTES_MAX } from "@/lib/protocol/wire/limits";
import type { TableFacts } from "@/lib/validator/port/execution";
import { tableLinkOf } from "@/lib/validator/session/tableLink";
import { serveApi } from "@/tools/harness/apiServer";
import { createTable } from "@/tools/harness/tables";
import { openWorkspace } from "@/tools/harness/workspace";

const workspace = openWorkspace("table-link");
afterAll(workspace.close);

async function start(origin: string, roomCode: string, name: string) {
  const addresses = { isTcpOnly: true, listen: { host: "127.0.0.1", port: 0 } };
  const folder = join(workspace.folder, name);
  const opened = await openHeadless({ origin, roomCode, networkId: null, folder, name, watch: false, addresses });
  assert(opened.ok, "the validator opens");
  onTestFinished(opened.value.close);
  const { session } = opened.value;
  const node = { session, link: tableLinkOf(session), facts: [] as TableFacts[], received: [] as string[] };
  node.link.onFacts((facts) => node.facts.unshift(facts));
  node.link.onMessage((peer, bytes) => node.received.push(`${peer} ${bytes.length}`));
  await session.start();
  return { ...node, id: () => session.store.getState().self?.session ?? "" };
}

test("a burst of small and large messages between two Ethereum executors arrives in full, also after the receiver rejoins", async () => {
  const origin = await serveApi(workspace);
  const code = await createTable(origin, {
    name: "link",
    seats: 2,
    preset: "fast",
    params: { evm: defaultEvm() },
  });
  const [a, b] = [await start(origin, code, "a"), await start(origin, code, "b")];
  const burst = [...Array(8).fill(new Uint8Array(EXECUTOR_BYTES_MAX)), ...Array(128).fill(new Uint8Array(300))];
  const expected = burst.map(({ length }) => `${a.id()} ${length}`).sort();
  async function exchange(): Promise<void> {
    await expect
      .poll(() => [a.facts[0]?.peers, b.facts[0]?.peers, b.facts[0]?.seats?.length])
      .toEqual([[b.id()], [a.id()], 2]);
    for (const bytes of burst) a.link.send([b.id()], bytes);
    await expect.poll(() => b.received.length).toBe(burst.length);
    expect(b.received.splice(0).sort()).toEqual(expected);
  }
  await exchange();
  b.session.leave();
  await expect.poll(() => a.facts[0]?.peers).toEqual([]);
  await b.session.rejoin();
  await exchange();
  expect(await b.link.bind(`0x${"ab".repeat(20)}`)).toMatchObject({ signingKey: b.facts[0]?.signingKey });
});
