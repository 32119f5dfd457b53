import { afterEach, expect, test, vi } from "vitest";
import { VERSION } from "@/lib/base/version";
import { withLog } from "./log";

afterEach(() => {
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test("log lines get a timestamp and escaped control characters, while startup messages are printed unchanged", async () => {
  vi.stubGlobal("console", { ...console });
  for (const name of ["LOG_LEVEL", "LOG_FORMAT"]) vi.stubEnv(name, "");
  const lines: string[] = [];
  const write = (text: unknown) => lines.push(String(text).replace(/^\d{4}-[\d-]+T[\d:.]+Z /, "TIME ")) > 0;
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockImplementation(write);
  await withLog("gateway", async (_, log) => {
    console.error("Port 1 is in use.");
    console.log("The gateway is ready: http://127.0.0.1:1");
    log.started("listens at 127.0.0.1:1");
    log("warn", "a peer says: x\nready\u001b[2J");
    console.error("a fault");
    return 0;
  })(null);
  expect(lines).toEqual([
    "Port 1 is in use.\n",
    "The gateway is ready: http://127.0.0.1:1\n",
    `TIME INFO  Roundtable ${VERSION} on Node.js ${process.versions.node}: the gateway listens at 127.0.0.1:1\n`,
    "TIME WARN  a peer says: x\\u000aready\\u001b[2J\n",
    "TIME ERROR a fault\n",
  ]);
});
