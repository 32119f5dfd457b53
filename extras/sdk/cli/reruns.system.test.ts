/** What `submit` sends when the table already has some of its lines. */
import { type TestContext, test } from "vitest";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway, withoutWaits } from "@/extras/sdk/testing/gatewayServer";
import { problem } from "@/extras/sdk/testing/responses";
import { runNode } from "@/lib/cli/testing/runNode";
import { scriptArgs } from "@/lib/cli/tools";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

const chain = await growingChain();
const { networkId } = chain.table;

/** @param first the first height of an archive that lacks older blocks */
async function table({ onTestFinished }: TestContext, first?: number) {
  const gateway = createTestGateway(chain);
  gateway.change = (_path, response) =>
    response.type === "pooled" && !gateway.pool.some((tx) => txIdOf(networkId, tx) === response.id)
      ? { id: response.id, type: "unknown", first }
      : response;
  const served = await serveGateway(gateway);
  onTestFinished(() => void served.stop());
  async function submit(lines: readonly string[], ...flags: string[]) {
    const args = ["--room", `${served.url}/r/7QK4MZ2X#${networkId}`, "--no-wait", ...flags];
    const ended = await runNode([...scriptArgs("submit"), ...args], { input: `${lines.join("\n")}\n` });
    return { ...ended, err: withoutWaits(ended.err) };
  }
  return { gateway, submit, sent: () => gateway.pool.map(({ payload }) => new TextDecoder().decode(payload)) };
}

test.concurrent("a line is sent each time that it occurs, in one file or in two", async (context) => {
  const { submit, sent } = await table(context);
  const files = [
    ["cai", "ada", "ada"],
    ["ben", "ada", "cai"],
  ];
  for (const file of files) context.expect(await submit(file)).toMatchObject({ code: 0, err: "" });
  context.expect(sent()).toEqual(files.flat());
});

test.concurrent("a known first line stops the input and names both flags, and --salt sends every line anew", async (context) => {
  const { expect } = context;
  const { submit, sent } = await table(context);
  await submit(["header", "ada"]);
  const err = expect.stringMatching(/^The table already has the first line.*--resume.*--salt/);
  expect([await submit(["header", "ben", "ada"]), sent()]).toEqual([{ code: 1, out: "", err }, ["header", "ada"]]);
  expect(await submit(["header", "ben", "ada"], "--salt", "tuesday")).toMatchObject({ code: 0, err: "" });
  expect(sent()).toEqual(["header", "ada", "header", "ben", "ada"]);
});

test.concurrent("--resume sends only the missing lines, also after a refused line was corrected", async (context) => {
  const { expect } = context;
  const { submit, sent } = await table(context);
  expect(await submit(["cai", "x".repeat(300_000), "ada"])).toMatchObject({ code: 1 });
  const again = await submit(["cai", "x".repeat(300_000), "ben", "ada", "ada"], "--resume");
  expect(again.err).toMatch(/^line 2: oversize.*\n2 lines were already in the log/);
  expect(sent()).toEqual(["cai", "ada", "ben", "ada"]);
});

test.concurrent("a refused first line stops the input, because correcting it would make every line new", async (context) => {
  const { submit, sent } = await table(context);
  const err = context.expect.stringMatching(/^The first line was refused.*oversize/);
  context.expect([await submit(["", "x".repeat(300_000), "ada"]), sent()]).toEqual([{ code: 1, out: "", err }, []]);
});

test.concurrent.for([
  ["--salt is forgotten", undefined, /no run to resume/],
  ["the earlier run may be in pruned blocks", 7, /lacks the blocks before 7.*could order it twice/],
] as const)("--resume sends nothing if %s", async ([, first, why], context) => {
  const { submit, sent } = await table(context, first);
  await submit(["cai"], "--salt", "monday");
  const err = context.expect.stringMatching(why);
  context.expect([await submit(["cai", "ada"], "--resume"), sent()]).toEqual([{ code: 1, out: "", err }, ["cai"]]);
});

test.concurrent("an input that release 2.0.0 began is not sent again, with or without --resume", async (context) => {
  const { expect } = context;
  const { gateway, submit, sent } = await table(context);
  gateway.pool.push(txOf("cai"), txOf("ada"));
  expect(await submit(["cai", "ada", "ben"])).toMatchObject({ code: 1 });
  const err = expect.stringContaining("finish it with that release");
  expect(await submit(["cai", "ada", "ben"], "--resume")).toMatchObject({ code: 1, err });
  expect(sent()).toEqual(["cai", "ada"]);
});

test.concurrent("if the response to the first line is lost, submit says that it may have sent that line itself", async (context) => {
  const { gateway, submit } = await table(context);
  gateway.change = (_path, response) =>
    response.results?.[0].duplicate === false ? problem(503, "not-ready", true) : response;
  const err = context.expect.stringContaining("may have submitted that line itself");
  context.expect(await submit(["cai", "ada"])).toMatchObject({ code: 1, err });
});

test.concurrent("a run that fails before its first line is accepted does not advise --resume, which could skip lines of another input", async (context) => {
  const { gateway, submit } = await table(context);
  await submit(["header", "ada"]);
  gateway.change = (_path, response) => (response.results ? problem(401, "unauthorized", false) : response);
  const err = context.expect.stringMatching(/^Stopped after 0 lines: .*\nRun the same command again\.\n$/);
  context.expect(await submit(["header", "ben", "ada"])).toMatchObject({ code: 1, err });
});

test.concurrent("if the table has forgotten an earlier input's first line, a line that both inputs have is refused", async (context) => {
  const { gateway, submit, sent } = await table(context);
  await submit(["header", "ada"]);
  gateway.pool.shift();
  const err = context.expect.stringMatching(/^line 3: duplicate: .*--salt\n$/);
  context.expect(await submit(["header", "ben", "ada"])).toMatchObject({ code: 1, err });
  context.expect(sent()).toEqual(["ada", "header", "ben"]);
});
