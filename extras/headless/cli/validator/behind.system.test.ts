/** B4 with real processes: what `/ready` and the metrics say of a validator that is behind its portal. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "@/extras/bridge/l1/read";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import { deposit } from "@/extras/bridge/user/actions";
import { transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { freePorts } from "@/lib/network/testing/freePorts";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { ETHER, PATIENCE, startSettledTable } from "@/tools/harness/settledTable";

const [RELAYER, ALICE] = DEVELOPMENT_ACCOUNTS;

// Windows cannot pause a process.
test.skipIf(process.platform === "win32")(
  "B4: a validator that restarts, or reads the portal after a pause before any peer has spoken, raises no alarm",
  { tags: "long", timeout: 300_000 },
  async () => {
    const table = await startSettledTable(4, onTestFinished);
    const { l1, l2, portal, workspace, server, roomCode } = table;
    onTestFinished(startRelayer({ l1, l2, ...RELAYER, pollMs: 100 }).close);
    const [port] = await freePorts(1);
    const said = new Set<string>();
    /** `/ready` has only the first reason, and the metrics have all. */
    async function look(): Promise<string> {
      const get = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).text();
      const [ready = "", metrics = ""] = await Promise.all(["ready", "metrics"].map(get)).catch(() => []);
      const text = [ready, ...(metrics.match(/not_ready\{.*\} 1/g) ?? [])].join("\n");
      said.add(text);
      return text;
    }
    const says = (text: string) => expect.poll(look, { ...PATIENCE, interval: 20 }).toContain(text);

    const [first, ...others] = table.validators;
    await present(first, "a validator").end();
    const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}`;
    const files = ["--genesis", join(workspace.folder, "table.json"), "--key", join(workspace.folder, "v0.key")];
    const args = ["--room", link, "--no-webrtc", ...files, "--l1-url", table.l1Url, "--l1-depth", "0"];
    const env = { ...UNSUPERVISED, METRICS_PORT: String(port) };
    const { child } = startPeer(workspace, "validator", "v0", args, { env });
    onTestFinished(() => {
      for (const each of [{ child }, ...others]) each.child.kill("SIGCONT");
    });
    async function settleDeposit(executed: number): Promise<void> {
      await transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value: ETHER }));
      await expect.poll(() => readStatus(l1, portal), PATIENCE).toMatchObject({ executed });
    }
    await says('"mode":"validating"');
    await expect.poll(() => readStatus(l1, portal), PATIENCE).not.toBeNull();
    await settleDeposit(1);
    await says('"status":"ok"');

    child.kill("SIGSTOP");
    for (const count of [2, 3, 4]) await settleDeposit(count);
    for (const each of [...others, table.gateway]) each.child.kill("SIGSTOP");
    child.kill("SIGCONT");
    await says('not_ready{reason="behind"}').finally(() => table.gateway.child.kill("SIGCONT"));
    for (const each of others) each.child.kill("SIGCONT");
    await settleDeposit(5);
    await says('"status":"ok"');
    expect([...said].filter((text) => /portal-conflict|l1-behind|genesis again/.test(text))).toEqual([]);
  },
);
