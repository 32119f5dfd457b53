/** Playwright fixtures that run the shop's backend as a child process, on the worker's devnet. */
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { test as base } from "roundtable/playwright";

type Backend = ReturnType<typeof spawnBackend>;
type RunningShop = Backend & { readonly url: string; readonly file: string };

interface Fixtures {
  /** The tests share a chain. Each test has a namespace of its own, so its shop starts empty. */
  namespace: number;
  /** Starts a backend. To restart a killed backend, pass it: the new process gets its file and its port. */
  startShop: (killed?: RunningShop) => Promise<RunningShop>;
  shop: RunningShop;
}

export const test = base.extend<Fixtures>({
  devnetOptions: { seats: 4, evm: false },
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  namespace: ({}, use) => use(randomInt(1, 2 ** 31)),
  async startShop({ devnet, namespace }, use, info) {
    const backends: Backend[] = [];
    await use(async (killed) => {
      const file = killed?.file ?? info.outputPath(`shop-${backends.length}.json`);
      const port = killed ? new URL(killed.url).port : 0;
      const backend = spawnBackend([
        `--link=${devnet.link}`,
        `--namespace=${namespace}`,
        `--file=${file}`,
        `--port=${port}`,
      ]);
      backends.push(backend);
      return { ...backend, file, url: await backend.listening };
    });
    await Promise.all(backends.map(({ kill }) => kill()));
    for (const { log } of backends) await info.attach("backend.log", { body: log() });
  },
  shop: async ({ startShop }, use) => use(await startShop()),
});

function spawnBackend(args: string[]) {
  // No shell and no npm in between, so that `kill` reaches the backend itself on every platform.
  const child = spawn(process.execPath, ["--import=tsx", "server.ts", ...args], { cwd: new URL(".", import.meta.url) });
  const exitCode = once(child, "close").then(() => child.exitCode);
  let log = "";
  const listening = new Promise<string>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => {
        log += text;
        const url = /^Listening on (\S+)\n/m.exec(log)?.[1];
        if (url !== undefined) resolve(url);
      });
    exitCode.then(() => reject(new Error(`The backend has exited:\n${log}`)), reject);
  });
  async function kill(): Promise<void> {
    child.kill("SIGKILL");
    await exitCode;
  }
  return { pid: child.pid, listening, exitCode, kill, log: () => log };
}
