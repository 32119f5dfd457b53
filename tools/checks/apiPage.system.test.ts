/** Runs every curl command of docs/reference/http-api.md against a web server and its gateway. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Served, serveOverSockets } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { ROOT } from "@/lib/cli/tools";
import { blocksIn } from "./markdown";

const page = readFileSync(resolve(ROOT, "docs/reference/http-api.md"), "utf8");
const PATIENT = { timeout: 40_000 };

let gateway: TestGateway;
let served: Served;
const children: ChildProcess[] = [];
beforeAll(async () => {
  gateway = await startTestGateway();
  served = await serveOverSockets(gateway);
});
afterAll(async () => {
  for (const child of children) child.kill();
  served.close();
  await gateway.close();
});

function start(program: string, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const child = spawn(program, args, { env: { ...process.env, no_proxy: "*", ...env } });
  children.push(child);
  const seen = { out: "", err: "" };
  child.stdout.on("data", (text) => (seen.out += text));
  child.stderr.on("data", (text) => (seen.err += text));
  return { child, seen };
}

const here = (text: string): string =>
  text
    .replace("localhost:3000", `127.0.0.1:${served.ports["web server"]}`)
    .replace("127.0.0.1:3001", `127.0.0.1:${served.ports.gateway}`)
    .replace("7QK4MZ2X", gateway.table.room);

/** The lines that set the shell variables of the examples. */
const variables = (): string => here(blocksIn(page, "sh").find((block) => block.startsWith("api=")) ?? "");

/** Each curl command with the response that the page shows below it. */
const EXAMPLES = Array.from(
  page.matchAll(/^(curl .*)\n```\n\n```\w+\n([^`]*)```/gm),
  ([, command = "", shown = ""]) => ({
    command,
    shown,
  }),
);
/** Fields whose value is the same in every run. */
const FIXED = ["type", "format", "duplicate", "status", "retryable", "payload", "namespace"];

/** Expects the same fields with the same types, in any depth. "…" stands for any value. */
function expectLike(real: unknown, shown: unknown, at: string): void {
  if (shown === "…") return;
  if (Array.isArray(shown) && Array.isArray(real)) {
    // The lengths of lists depend on timing, so their first entries are compared.
    if (shown.length > 0) expectLike(real[0], shown[0], `${at}[0]`);
  } else if (typeof shown === "object" && shown !== null) {
    const fields = new Map(Object.entries(real ?? {}));
    expect([...fields.keys()].sort(), at).toEqual(Object.keys(shown).sort());
    for (const [name, value] of Object.entries(shown)) {
      if (FIXED.includes(name)) expect(fields.get(name), `${at}.${name}`).toBe(value);
      else expectLike(fields.get(name), value, `${at}.${name}`);
    }
  } else expect(typeof real, at).toBe(typeof shown);
}

/** A JSON response, or the data of the first event of a stream. */
const jsonIn = (text: string) => JSON.parse(/^id: 1\ndata: (.*)\n/.exec(text)?.[1] ?? text);

test.skipIf(spawnSync("curl", ["--version"]).status !== 0)(
  "every curl command in the HTTP API reference gets a response of the documented shape",
  async () => {
    expect(EXAMPLES).toHaveLength(page.match(/^curl /gm)?.length ?? 0);
    const transaction = { id: "", height: "" };
    for (const { command, shown } of EXAMPLES) {
      const { child, seen } = start("sh", ["-c", `${variables()}exec ${here(command)}`], transaction);
      if (command.includes("/stream/")) await expect.poll(() => seen.out, PATIENT).toContain("\n\n");
      else await once(child, "close");
      child.kill();
      const real = jsonIn(seen.out);
      expectLike(real, jsonIn(shown), command);
      if (real.type === "final") Object.assign(transaction, { id: real.id, height: String(real.height) });
    }
  },
);
