/** The commands for sealed transactions against a real devnet. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { createClient } from "@/extras/sdk/client";
import { ROOT, scriptArgs } from "@/lib/cli/tools";
import { startEvmDevnet } from "@/tools/harness/devnet";

async function run(command: string, args: readonly string[], input = ""): Promise<string[]> {
  const program = scriptArgs(command);
  const running = promisify(execFile)(process.execPath, [...program, ...args], { cwd: ROOT });
  running.child.stdin?.end(input);
  return (await running).stdout.trimEnd().split("\n");
}

describe("a new devnet", { tags: "long" }, () => {
  test("decrypts the lines of `submit --sealed`, which `follow` prints in order after an earlier unsealed transaction", async () => {
    const devnet = startEvmDevnet(["--preset", "fast"]);
    onTestFinished(async () => void (await devnet.stop()));
    const { link, networkId } = await devnet.ready;
    const client = createClient({ url: link, table: link });
    await client.waitForReceipt(await client.submit("plain"));
    const submitted = await run("submit", ["--room", link, "--sealed", "--wait", "--json"], "first\nsecond\n");
    const [first, second] = submitted.map((line) => JSON.parse(line));

    const followed = (await run("follow", ["--room", link, "--once", "--json"])).map((line) => JSON.parse(line));
    expect(followed).toMatchObject([
      { text: "plain" },
      { text: "first", sealed: true, id: first.id, height: first.height },
      { text: "second", sealed: true, id: second.id },
    ]);
    expect(Object.keys(followed[0])).toEqual(["height", "timestampMs", "namespace", "id", "text", "payload"]);
    const { receipt } = await client.waitForOpening(second);
    expect((await run("verify", ["-", "--network", networkId], receipt.text)).at(-1)).toBe("Opened payload: second");
  });
});
