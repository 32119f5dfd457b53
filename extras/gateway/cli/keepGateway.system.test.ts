/** The real gateway in a process of its own: when it has crashed it comes back, to the tables that it served before. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { keepGateway } from "./keepGateway";

const folder = suiteFolder();
// An observer was here.
mkdirSync(join(folder, "7QK4MZ2X"));
/** Its server is away, for as long as the test takes. */
const keeper = keepGateway(
  "http://127.0.0.1:49150",
  folder,
  { keys: new Map([["0123456789abcdef", "app"]]) },
  async () => null,
);
afterAll(async () => {
  await keeper.end();
  await vi.waitFor(() => expect(keeper.pid).toBe(null), { timeout: TIMEOUT_MS });
});

/** Starting a process takes a second, or many where others do the same. */
const TIMEOUT_MS = 60_000;

const health = async (): Promise<unknown> => {
  const { host, port } = keeper.place ?? { host: "", port: 0 };
  return (await fetch(`http://${host}:${port}/api/v1/health`)).json();
};

test(
  "a crashed gateway is restarted with its tables, and the web server learns its address",
  async () => {
    const complaints = vi.spyOn(console, "error").mockReturnValue();
    await vi.waitFor(() => expect(keeper.place).not.toBe(null), { timeout: TIMEOUT_MS });
    expect(await health()).toMatchObject({ status: "ok", tables: 1 });
    process.kill(keeper.pid ?? 0, "SIGKILL");
    await vi.waitFor(() => expect(keeper.place).toBe(null), { timeout: TIMEOUT_MS });
    await vi.waitFor(() => expect(keeper.place).not.toBe(null), { timeout: TIMEOUT_MS });
    expect(await health()).toMatchObject({ status: "ok", tables: 1 });
    expect(complaints.mock.calls).toEqual([["The gateway has ended (SIGKILL). Restarting it in 1 s."]]);
    expect([keeper.knows("Bearer 0123456789abcdef"), keeper.knows("Bearer x"), keeper.knows(undefined)]).toEqual([
      true,
      false,
      false,
    ]);
  },
  3 * TIMEOUT_MS,
);

test(
  "if the gateway cannot start, a request for a table is refused with gateway-down",
  async () => {
    const complaints = vi.spyOn(console, "error").mockReturnValue();
    const file = join(folder, "file");
    writeFileSync(file, "");
    const broken = keepGateway("http://127.0.0.1:49150", join(file, "gateway"), { keys: new Map() }, async () => null);
    const refusal = await broken.serve("7QK4MZ2X");
    await broken.end();
    expect(broken.disk?.()).toBe("unwritable");
    rmSync(file);
    expect(broken.disk?.()).toBe("ok");
    expect(refusal).toMatchObject({ code: "gateway-down", detail: expect.stringContaining("cannot start") });
    expect(complaints).toHaveBeenCalledWith("The gateway has ended (code 1). Restarting it in 1 s.");
  },
  TIMEOUT_MS,
);
