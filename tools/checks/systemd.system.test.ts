/** The systemd units are valid, and use real options. */
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { ROOT, scriptArgs } from "@/lib/cli/tools";

const FOLDER = join(ROOT, "examples/systemd");
const hasSystemd = spawnSync("systemd-analyze", ["--version"]).status === 0;

describe.each(readdirSync(FOLDER))("%s", (name) => {
  const unit = readFileSync(join(FOLDER, name), "utf8");

  test("uses only options and variables that its command has", () => {
    const [line = "", command = ""] = /^ExecStart=roundtable (\w+).*/m.exec(unit) ?? [];
    const help = execFileSync(process.execPath, [...scriptArgs(command), "--help"]);
    const used = [...(line.match(/--[\w-]+/g) ?? []), ...(unit.match(/(?<=Environment=)\w+/g) ?? [])];
    expect(String(help).match(/(?<=^ +)\S+/gm)).toEqual(expect.arrayContaining(used));
  });

  test.runIf(hasSystemd)("passes systemd-analyze verify without a warning", () => {
    const home = testFolder();
    // The check needs an executable, and the command is not installed here.
    writeFileSync(join(home, name), unit.replace("ExecStart=roundtable", `ExecStart=${process.execPath}`));
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", join(home, name)], { encoding: "utf8" });
    // An unknown or invalid setting is only a warning. Other warnings may be about the units of this machine.
    expect([status, stderr.split("\n").filter((remark) => remark.includes(name))]).toEqual([0, []]);
  });
});
