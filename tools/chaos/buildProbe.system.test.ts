import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withWorkspace } from "@/tools/harness/workspace";
import { buildProbe } from "./buildProbe";
import type { Usage } from "./probe";

it("lets a plain Node.js process outside the project report its resource use", () =>
  withWorkspace("probe", async ({ folder }) => {
    const args = ["--import", (await buildProbe(folder)).href, "--eval", "0"];
    const env = { ...process.env, ROUNDTABLE_PROBE: folder };
    const { pid, status, stderr } = spawnSync(process.execPath, args, { cwd: folder, env, encoding: "utf8" });
    expect(status, stderr).toBe(0);
    const usage = JSON.parse(readFileSync(join(folder, `${pid}.json`), "utf8")) as Usage;
    expect(usage.heapBytes).toBeGreaterThan(0);
  }));
