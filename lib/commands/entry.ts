#!/usr/bin/env node
/**
 * The package's `cli.mjs`, which is also the entry of an Ethereum chain's thread. Test suites start devnets again and again,
 * so each thread of a devnet is one script with a code cache (tools/build/command.ts). All other commands are ordinary modules.
 */
import Module from "node:module";
import { join } from "node:path";
import { isMainThread } from "node:worker_threads";
import { PLAN_VARIABLE } from "@/extras/devnet/cli/messages";
import { compile } from "@/lib/cli/build/codeCache";

/** By then a devnet has started, and V8 has not yet discarded the code that ran only at the start. */
const SAVE_AFTER_MS = 20_000;

export type DevnetThread = "server" | "validators" | "gateway" | "chain";

const thread = devnetThread();
if (thread !== null) await runScript(thread);
else if (isMainThread) await import("./roundtable");
else await import("@/extras/headless/ethereum/worker");

function devnetThread(): DevnetThread | null {
  const [command, ...args] = process.argv.slice(2);
  if (process.env.ROUNDTABLE_DEVNET && !isMainThread) return "chain";
  if (process.env.ROUNDTABLE_DEVNET && command === "gateway") return "gateway";
  if (command !== "devnet" || args.includes("--help") || args.includes("-h")) return null;
  return process.env[PLAN_VARIABLE] === undefined ? "server" : "validators";
}

async function runScript(name: DevnetThread): Promise<void> {
  const { script, save } = compile(
    join(import.meta.dirname, `devnet-${name}.js`),
    join(import.meta.dirname, ".cache", `${name}-${process.version}-${process.arch}`),
  );
  if (save !== null) {
    const saveAtExit = (code: number): void => void (code === 0 && save());
    process.once("exit", saveAtExit);
    setTimeout(() => process.off("exit", saveAtExit) && save(), SAVE_AFTER_MS).unref();
  }
  process.argv.splice(2, 1);
  await script.runInThisContext()(Module.createRequire(import.meta.url), import.meta);
}
