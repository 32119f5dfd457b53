import { expect, test } from "vitest";
import { bypassProxyForLoopback, hasProxyFor } from "./proxy";

test.each([
  [{}, "localhost,127.0.0.1"],
  [{ NO_PROXY: ".example, localhost" }, ".example,localhost,127.0.0.1"],
  [{ no_proxy: "a.example", NO_PROXY: "b.example" }, "a.example,localhost,127.0.0.1"],
  [{ no_proxy: "*" }, "*"],
])("with the environment %j, the proxy is bypassed for %s", (env, hosts) => {
  bypassProxyForLoopback(env);
  expect(env).toHaveProperty("no_proxy", hosts);
});

test.each([
  ["uses", "HTTPS_PROXY", true],
  ["uses", "all_proxy", true],
  ["ignores", "HTTP_PROXY", false],
])("an HTTPS download %s the proxy in the variable %s", (_, name, applies) => {
  expect(hasProxyFor("https://cdn.example", { [name]: "http://proxy.example" })).toBe(applies);
});
