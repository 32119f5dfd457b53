/** With the image's setting, every command that stores data refuses a folder that ends with the container. */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { removeTreeSync } from "@/lib/base/files/rename";
import { testFolder } from "@/lib/base/files/testing/folders";
import { programArgs } from "@/lib/cli/tools";

const LINK = `http://127.0.0.1:9999/r/7QK4MZ2X#${"ab".repeat(32)}`;
const IMAGE = { ROUNDTABLE_REQUIRE_VOLUME: "1", HOSTNAME: "127.0.0.1", PORT: "0", GATEWAY_PORT: "0", STUN_PORT: "0" };

test
  .runIf(process.platform === "linux")
  .each([
    "start",
    "gateway --room LINK",
    "validator --room LINK",
    "validator --watch --room LINK",
    "devnet --data devnet",
    "keys new ada.key",
    "backup monday --data SOURCE",
    "snapshot write monday.snapshot --room LINK",
  ])("`%s` refuses to run without a volume, and stores nothing", async (line) => {
  // /dev/shm is a tmpfs, whereas the temporary folder may be a mount of its own.
  const [cwd, source] = [mkdtempSync("/dev/shm/roundtable-"), testFolder()];
  onTestFinished(() => removeTreeSync(cwd));
  writeFileSync(join(source, "archive.db"), "");
  const args = line.split(" ").map((word) => ({ LINK, SOURCE: source })[word] ?? word);
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const options = { cwd, env: { ...process.env, ...IMAGE }, signal: stopping.signal };
  const run = promisify(execFile)(process.execPath, [...programArgs("lib/commands/roundtable.ts"), ...args], options);
  await expect(run).rejects.toMatchObject({ code: 1, stderr: expect.stringMatching(/^.*is not on a volume.*\n$/) });
  expect(readdirSync(cwd)).toEqual([]);
});
