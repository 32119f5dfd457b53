import { expect, test, vi } from "vitest";
import { checkHealth } from "./health";

vi.mock("node:http", () => ({
  get() {
    throw Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
  },
}));

test("an invalid PORT is an error, as for the server", async () => {
  expect(await checkHealth({ PORT: "http" })).toMatchObject({ error: expect.stringContaining("got PORT http") });
});

test("the addresses of Kubernetes Services are not taken for ports", async () => {
  const env = { GATEWAY_PORT: "tcp://127.0.0.1:80", METRICS_PORT: "tcp://127.0.0.1:80" };
  expect(await checkHealth(env)).toMatchObject({ error: expect.stringContaining(":3001/api/v1/health. ") });
});
