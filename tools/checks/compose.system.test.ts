/** The Compose file is valid and uses real options. e2e/chaos/compose.spec.ts runs its commands. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, scriptArgs } from "@/lib/cli/tools";
import { PROXY } from "@/lib/server/settings/variables";
import { COMPOSE_FILE, readServices } from "./composeFile";

const services = readServices();
/** Version 1 of the program, which some distributions still ship, cannot read the file. */
const hasCompose = String(spawnSync("docker-compose", ["config", "--help"]).stdout).includes("--format");

test("the Compose file runs a server, four validators and a gateway, and uses only options that their commands have", () => {
  const used = Object.values(services).flatMap(({ command, environment = {} }) => {
    const [, name, args = ""] = /roundtable (\w+)(.*)/.exec(command.join(" ")) ?? [];
    return name === undefined
      ? []
      : [{ name, words: [...(args.match(/--[\w-]+/g) ?? []), ...Object.keys(environment)] }];
  });
  expect(used.map(({ name }) => name).join(" ")).toBe("start validator validator validator validator gateway");
  for (const name of new Set(used.map((each) => each.name))) {
    const help = execFileSync(process.execPath, [...scriptArgs(name), "--help"]);
    const known = Array.from(String(help).matchAll(/^ +(\S+)/gm), ([, word]) => word);
    // Every command reads these, so no help lists them.
    known.push(...Object.keys(PROXY).map((variable) => variable.toLowerCase()));
    expect(known).toEqual(expect.arrayContaining(used.flatMap((each) => (each.name === name ? each.words : []))));
  }
});

test.skipIf(!hasCompose)("docker-compose accepts the Compose file (skipped without docker-compose version 2)", () => {
  const config = JSON.parse(String(execFileSync("docker-compose", ["-f", COMPOSE_FILE, "config", "--format", "json"])));
  expect(Object.keys(config.services).toSorted()).toEqual(Object.keys(services).toSorted());
  for (const [name, { command, environment = {} }] of Object.entries(services)) {
    const service = config.services[name];
    expect([service.command, service.environment ?? {}]).toEqual([command, environment]);
    expect(join(service.build.context, service.build.dockerfile)).toBe(join(ROOT, "Dockerfile"));
    expect(service.volumes).toContainEqual(expect.objectContaining({ type: "volume", source: name, target: "/data" }));
    for (const { type, source } of service.volumes) if (type === "bind") expect(existsSync(source)).toBe(true);
    for (const port of service.ports ?? []) expect(port.host_ip).toBe("127.0.0.1");
    if (name !== "table") expect(service.healthcheck.test).toEqual(["CMD", "roundtable", "health"]);
  }
});
