/** A command on real tabs reports a missing browser before it serves anything, and always stops its server. */
import { afterEach, expect, test, vi } from "vitest";
import { EXIT_UNAVAILABLE, onServer, onStage } from "./stage";

const said = vi.spyOn(console, "error").mockImplementation(() => undefined);
afterEach(() => said.mockClear());

const LAUNCH = { executablePath: "/usr/bin/chromium", args: [] };
const without = (what: string) => () => Promise.reject(new Error(`no ${what} here`));

function server() {
  const steps: string[] = [];
  return {
    steps,
    serve: async () => {
      steps.push("serve");
      const url = "http://localhost:1";
      const end = async () => void steps.push("stop");
      // No test looks at the server's process.
      return { url, process: null as never, stop: end, kill: end };
    },
  };
}

test("if no browser is found, a command starts no server, prints only the reason, and fails", async () => {
  const { steps, serve } = server();
  const run = vi.fn(async () => 0);
  expect(await onStage(run, { find: without("browser"), serve })).toBe(EXIT_UNAVAILABLE);
  expect(said.mock.calls).toEqual([["no browser here"]]);
  expect(steps).toEqual([]);
  expect(run).not.toHaveBeenCalled();
});

test("if the server cannot start, a command prints only the reason, and fails", async () => {
  expect(await onServer(async () => 0, without("server"))).toBe(EXIT_UNAVAILABLE);
  expect(said.mock.calls).toEqual([["no server here"]]);
});

test("a command returns its task's exit code, and stops the server even if the task throws", async () => {
  const { steps, serve } = server();
  expect(
    await onStage(async ({ url }, { executablePath }) => (url && executablePath ? 3 : 0), {
      find: async () => LAUNCH,
      serve,
    }),
  ).toBe(3);
  await expect(onServer(() => Promise.reject(new Error("our own mistake")), serve)).rejects.toThrow("our own mistake");
  expect(steps).toEqual(["serve", "stop", "serve", "stop"]);
  expect(said).not.toHaveBeenCalled();
});
