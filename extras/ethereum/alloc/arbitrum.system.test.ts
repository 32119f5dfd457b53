import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import sample from "@/extras/headless/keys/samples/settledGenesis.json";
import { testFolder } from "@/lib/base/files/testing/folders";
import { EXIT_USAGE } from "@/lib/cli/command";
import { programArgs } from "@/lib/cli/tools";

test("genesis refuses Arbitrum as the L1, and writes no file", () => {
  const folder = testFolder();
  const options = ["--evm", "--l1-chain-id", "421614", "--validator", `Ada=${sample.validators[0]?.identity}`];
  const args = [...programArgs("extras/headless/commands/genesis.ts"), join(folder, "table.json"), ...options];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect([status, readdirSync(folder)]).toEqual([EXIT_USAGE, []]);
  expect(stderr).toContain("cannot run on Arbitrum");
});
