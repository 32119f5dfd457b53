import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { licensesOf } from "./licenses";
import { copySodium } from "./sodium";

const dist = suiteFolder();
const bundled = await copySodium(dist);

// A validator would not report a copy that fails to load. It would only be slower.
test("the package's copy of libsodium signs and verifies without any other package", () => {
  const program = `const sodium = require("sodium-native");
    const [key, pair, signature, message] = [32, 64, 64, 1].map((length) => new Uint8Array(length));
    sodium.crypto_sign_keypair(key, pair);
    sodium.crypto_sign_detached(signature, message, pair);
    console.log(sodium.crypto_sign_verify_detached(signature, message, key));`;
  const env = { ...process.env, NODE_PATH: "", FORCE_COLOR: "0" };
  expect(execFileSync(process.execPath, ["-e", program], { cwd: dist, env, encoding: "utf8" }).trim()).toBe("true");
});

test("the package has libsodium's license, and its builds for Linux, macOS and Windows", () => {
  const systems = ["darwin-?", "linux-?", "linux-?-musl", "win32-?"];
  const platforms = ["arm64", "x64"].flatMap((cpu) => systems.map((system) => system.replace("?", cpu)));
  expect(readdirSync(join(dist, "node_modules/sodium-native/prebuilds")).toSorted()).toEqual(platforms.toSorted());
  expect(licensesOf(bundled)).toMatch(/^===== sodium-native \d.*^===== libsodium =====/ms);
});
