/** P24: a headless validator whose store has a fork. Real sessions and folders. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import { openHeadless } from "@/extras/headless/headless";
import { generateKeyPair } from "@/extras/headless/keys/keyFile";
import { pinnedTable } from "@/extras/headless/testing/pinnedTable";
import { assert, present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { Store } from "@/lib/validator/storage/store";
import { runSeat } from "./seat";

const PATIENCE = { timeout: 60_000 };

const certificate = (digits: string): FinalityCertificate => ({
  type: "finality",
  height: 1,
  round: 0,
  blockId: digits.repeat(32) as BlockId,
  signers: [0],
  signatures: [new Uint8Array(64)],
});

test("a validator exports the fork before it exits, and again after a restart, even if the file was moved", async () => {
  const folder = testFolder();
  const server = await serveSignaling();
  onTestFinished(server.stop);
  const identity = generateKeyPair();
  const table = await pinnedTable({ ada: identity });
  const own = { ...table, origin: server.url, watch: false, name: "ada", identity, folder };
  const options = { ...own, addresses: { isTcpOnly: true } };
  let store: Store | undefined;
  const first = await openHeadless({ ...options, wrapStore: (opened) => (store = opened) });
  assert(first.ok, "the folder opens");
  void first.value.session.start();
  await vi.waitFor(() => expect(first.value.api.view().tip.height).toBeGreaterThan(0), PATIENCE);
  await present(store, "a store").write({ fork: [certificate("aa"), certificate("bb")] });
  await first.value.close();

  const told: HeadlessEvent[] = [];
  const wanted = {
    ...options,
    isServerOptional: false,
    stdin: false,
    resume: false,
    salt: "",
    "from-line": 1,
    json: true,
  };
  const path = join(folder, "fork.json");
  const exported = (): unknown => JSON.parse(readFileSync(path, "utf8"));
  const evidence = {
    networkId: table.networkId,
    validators: [{ name: "ada" }],
    certificates: [{ blockId: "aa".repeat(32) }, { blockId: "bb".repeat(32) }],
  };
  expect(await runSeat(wanted, null, (event) => told.push(event)).ended).toBe(1);
  expect(exported()).toMatchObject(evidence);

  rmSync(path);
  const restarted = runSeat(wanted, null, (event) => told.push(event));
  onTestFinished(() => restarted.stop());
  await vi.waitFor(() => expect(exported()).toMatchObject(evidence), PATIENCE);
  restarted.stop();
  expect(await restarted.ended).toBe(0);
  expect(told).toContainEqual(expect.objectContaining({ event: "warning", code: "halted" }));
  expect(told.filter(({ event }) => event === "block")).toEqual([]);
});
