/** `submit` and `follow` as they are used in a pipe: what they print and how they end. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway, withoutWaits } from "@/extras/sdk/testing/gatewayServer";
import { present } from "@/lib/base/assert";
import { runNode } from "@/lib/cli/testing/runNode";
import { scriptArgs } from "@/lib/cli/tools";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

const chain = await growingChain();
await chain.add([txOf("pay ada 5", 7), txOf("two\nlines\u202e", 1)]);
await chain.add([]);
await chain.add([txOf("pay ben 2", 7)]);
const gateway = createTestGateway(chain);
const idOf = (text: string, namespace: number): string => txIdOf(chain.table.networkId, txOf(text, namespace));

let served: Awaited<ReturnType<typeof serveGateway>>;
beforeAll(async () => {
  served = await serveGateway(gateway);
});
afterAll(() => served.stop());

async function run(command: string, args: readonly string[], input = "") {
  const own = args.includes("--room") ? [] : ["--room", `${served.url}/r/7QK4MZ2X#${chain.table.networkId}`];
  const ended = await runNode([...scriptArgs(command), ...own, ...args], { input });
  return { ...ended, err: withoutWaits(ended.err) };
}

test.concurrent("submit prints a transaction ID for each accepted line, and the reason for a refused line", async () => {
  const { code, out, err } = await run("submit", ["--namespace", "9", "--no-wait"], "one\r\n\nthree");
  const threeId = txIdOf(
    chain.table.networkId,
    present(
      gateway.pool.findLast(({ namespace }) => namespace === 9),
      "a transaction",
    ),
  );
  expect([code, out]).toEqual([1, `${idOf("one", 9)}\n${threeId}\n`]);
  expect(err).toBe("line 2: malformed: got an empty line, want a transaction\n");
});

test.concurrent("submit --wait --json prints a finalized transaction's block height and its index among all transactions", async () => {
  const { code, out } = await run("submit", ["--namespace", "7", "--wait", "--json"], "pay ben 2\n");
  const response = { line: 1, id: idOf("pay ben 2", 7), duplicate: false, height: 3, index: 2 };
  expect([code, out]).toEqual([0, `${JSON.stringify(response)}\n`]);
});

test.concurrent("follow prints one line per transaction, even if the payload has line breaks or control characters", async () => {
  const lines = [
    [1, 7, idOf("pay ada 5", 7), "pay ada 5"],
    [1, 1, idOf("two\nlines\u202e", 1), "two lines\\u202e"],
    [3, 7, idOf("pay ben 2", 7), "pay ben 2"],
  ];
  const out = lines.map((line) => `${line.join("\t")}\n`).join("");
  expect(await run("follow", ["--once"])).toEqual({ code: 0, out, err: "" });
});

test.concurrent("follow --json --namespace prints the unchanged text of that namespace's transactions", async () => {
  const { code, out } = await run("follow", ["--once", "--json", "--namespace", "1"]);
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ height: 1, namespace: 1, text: "two\nlines\u202e" });
});

test("follow --once prints nothing and exits with 0 if the table has no block yet", async () => {
  gateway.head = 0;
  expect(await run("follow", ["--once"])).toEqual({ code: 0, out: "", err: "" });
  gateway.head = null;
});

test.concurrent.each([
  ["--wait with --no-wait", "submit", ["--wait", "--no-wait"], 64, "want at most one of them"],
  ["--sealed with --salt", "submit", ["--sealed", "--salt", "march"], 64, "every run submits its sealed lines anew"],
  ["--sealed with --resume", "submit", ["--sealed", "--resume"], 64, "every run submits its sealed lines anew"],
  [
    "no network ID for a server that it does not know as loopback",
    "gateway",
    ["--room", "7QK4MZ2X", "--server", "http://[::ffff:7f00:1]:1"],
    64,
    "could choose the validators",
  ],
  ["an invalid room code", "submit", ["--room", "somewhere"], 64, "got --room somewhere, want a room code"],
  [
    "a server URL without a scheme",
    "follow",
    ["--room", "7QK4MZ2X", "--server", "table.example"],
    64,
    "got --server table.example, want http",
  ],
  ["--from 0", "follow", ["--from", "0"], 64, "got --from 0, want an integer from 1"],
  ["a URL with the wrong network ID", "follow", ["--room", `SERVED/r/7QK4MZ2X#${"ab".repeat(32)}`], 1, "want abab"],
])("given %s, %s exits with an error code and says why", async (_, command, args, code, why) => {
  const ended = await run(
    command,
    args.map((arg) => arg.replace("SERVED", served.url)),
  );
  expect([ended.code, ended.err]).toEqual([code, expect.stringContaining(why)]);
});
