import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { httpCall } from "@/extras/bridge/l1/call";
import { testFolder } from "@/lib/base/files/testing/folders";
import { readOptions } from "./options";

vi.mock("@/extras/bridge/l1/call", { spy: true });

const KEY = "5e".repeat(32);
const URLS = "--l1-url http://127.0.0.1:1 --l2-url http://127.0.0.1:2";

test.each([
  [`${URLS} --key 0x${KEY}`, KEY, "looks like a private key"],
  [`${URLS} --key-file=${KEY}`, KEY, "looks like a private key"],
  [URLS, "", "want the relayer's key"],
  [URLS, `${KEY}0`, "RELAYER_KEY does not hold"],
  [URLS, "00".repeat(32), "RELAYER_KEY does not hold"],
  [`${URLS} --key-file missing.key`, KEY, "cannot read --key-file missing.key"],
  [`${URLS} --room 7QK4MZ2X`, KEY, "either --room or --l2-url"],
  ["--room 7QK4MZ2X", KEY, "want --l1-url"],
  ["--room https://table.example/r/7QK4MZ2X", KEY, "without a network ID"],
  ["--room https://table.example/r/7QK4MZ2X --allow-unknown-network", KEY, "want --l1-url"],
  [`--room 7QK4MZ2X --l1-url wss://127.0.0.1/${KEY}`, KEY, "want --l1-url"],
])(
  "`relay` refuses an invalid key or option with an error that does not reveal the private key: %s",
  (args, key, cause) => {
    const options = readOptions(args.split(" "), { RELAYER_KEY: key });
    expect(options).toEqual({ ok: false, error: expect.stringContaining(cause) });
    expect(JSON.stringify(options)).not.toContain(KEY);
  },
);

test("`relay` reads the L1's URL and a key without 0x from environment variables", () => {
  const env = { L1_URL: "http://127.0.0.1:1", RELAYER_KEY: ` ${KEY}\n` };
  expect(readOptions(["--room", "http://127.0.0.1:2/r/7QK4MZ2X", "--max-fee-gwei", "3"], env)).toMatchObject({
    value: { key: `0x${KEY}`, relayer: { feeMax: 3_000_000_000n, outputMs: 3_600_000 } },
  });
});

test.each([
  "--room http://ada:pw@127.0.0.1:2/chain/r/7QK4MZ2X",
  "--room 7QK4MZ2X --server http://ada:pw@127.0.0.1:2/chain/",
  "--room 7QK4MZ2X --server http://ada:pw@127.0.0.1:2/chain/api/v1",
  "--room 7QK4MZ2X --server http://ada:pw@127.0.0.1:2/chain/?seat=1#top",
  "--room 7QK4MZ2X --server http://ada:pw@127.0.0.1:2/chain/r/7QK4MZ2X",
])("`relay` keeps a proxy's password and path prefix, and gives the API key only to the gateway: %s", (args) => {
  vi.mocked(httpCall).mockClear();
  readOptions(args.split(" "), { L1_URL: "http://127.0.0.1:1", RELAYER_KEY: KEY, ROUNDTABLE_KEY: "api-key" });
  expect(vi.mocked(httpCall).mock.calls).toEqual([
    ["http://127.0.0.1:1"],
    ["http://ada:pw@127.0.0.1:2/chain/api/v1/tables/7QK4MZ2X/rpc", undefined, "api-key"],
  ]);
});

test("`relay` reads a UTF-16 key file from PowerShell", () => {
  const folder = testFolder();
  const file = join(folder, "relayer.hex");
  writeFileSync(file, `\uFEFF${KEY}\r\n`, "utf16le");
  expect(readOptions([...URLS.split(" "), "--key-file", file], {})).toMatchObject({ value: { key: `0x${KEY}` } });
});
