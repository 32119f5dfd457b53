/** What the command says and how it ends; what a proof must have is tested beside lib/protocol/lightClient. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { forgedPast } from "@/extras/sdk/testing/forgedPast";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway } from "@/extras/sdk/testing/gatewayServer";
import { present } from "@/lib/base/assert";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { bundleToText } from "@/lib/protocol/lightClient/bundle";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { realChain, txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";

const { block, bundles, table } = await realChain();
const proof = bundleToText(present(bundles[2], "a third transaction"));
const folder = suiteFolder();
const file = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};

const ANY = "--allow-unknown-network";
const good = file("proof.json", proof);
// A bit of a signature: the last byte of the file's proof.
const bad = file(
  "changed.json",
  proof.replace(/(.)"}$/, (_, digit: string) => `${digit === "0" ? "1" : "0"}"}`),
);
const other = file("other.json", "{}");
const early = file("early.json", "null\n");
const refusal = file("refusal.json", '{"code":"not-final","detail":"got ab, want a transaction that is final"}');

test.each<readonly [string, readonly string[], number, string]>([
  [
    "verify accepts a valid proof of the network that --network names",
    [good, "--network", `0x${table.networkId.toUpperCase()}`],
    0,
    `is final in network ${table.networkId}`,
  ],
  [
    "verify accepts a valid proof if the checkpoint in --network is the proof's own block",
    [good, "--network", `http://127.0.0.1:1/r/7QK4MZ2X?watch#${table.networkId}.1.${block.blockId}`],
    0,
    `is final in network ${table.networkId}`,
  ],
  [
    "verify rejects a valid proof of a network other than --network",
    [good, "--network", "ab".repeat(32)],
    1,
    `belongs to network ${table.networkId}`,
  ],
  [
    "P34: verify rejects a proof if the checkpoint in --network is another block of the same height",
    [good, "--network", `${table.networkId}.1.${"ab".repeat(32)}`],
    1,
    "a chain that does not contain block 1",
  ],
  [
    "P34: verify asks for --server if the checkpoint in --network is later than the proof's block",
    [good, "--network", `${table.networkId}.12.${"ab".repeat(32)}`],
    1,
    "Specify a gateway of the table with --server",
  ],
  [
    "verify rejects a saved transaction status, and names the receipt's endpoint",
    [file("state.json", '{"id":"ab","type":"pooled"}'), ANY],
    1,
    "transactions/ab/receipt",
  ],
  [
    "without --network, verify accepts no proof, and says where the ID is",
    [good],
    64,
    "after the # in the table's link",
  ],
  ["with --allow-unknown-network, verify names the proof's network", [good, ANY], 0, `in network ${table.networkId}`],
  ["--allow-unknown-network does not override --network", [good, ANY, "--network", "ab".repeat(32)], 1, "belongs to"],
  ["verify rejects a proof with a changed signature", [bad, ANY], 1, "Verification failed"],
  ["verify rejects a JSON file that is not a proof", [other, ANY], 1, "Not a proof: got JSON without a format field"],
  [
    "verify rejects a file that was saved before the transaction was final",
    [early, ANY],
    1,
    "was not final when this file was saved",
  ],
  [
    "verify rejects a saved error response of the server, and quotes the error",
    [refusal, ANY],
    1,
    "error response from the server (not-final: got ab, want a transaction that is final",
  ],
  ["verify exits with 64 if the file does not exist", [join(folder, "none.json"), ANY], 64, "no such file"],
  ["verify exits with 64 if the path is a folder", [folder, ANY], 64, "the path is a folder, not a file"],
  [
    "verify exits with 64 if the network ID is too short",
    [good, "--network", "abcd"],
    64,
    "got --network abcd, want 64 hexadecimal digits",
  ],
])("%s", async (_what, args, code, words) => {
  const response = await verify(args);
  expect(response).toEqual({ code, said: expect.stringContaining(words) });
});

test("verify accepts a receipt from a file or from stdin, also in the UTF-16 of a Windows shell", async () => {
  const chain = await growingChain();
  await chain.add([txOf("a"), txOf("pay ada 5")]);
  const text = receiptToText(receiptOf(chain, 1, 1));
  const said = expect.stringContaining("transaction 1 of 2 in block 1");
  expect(await verify(["-", ANY], text)).toEqual({ code: 0, said });
  expect(await verify(["-", ANY], Buffer.from(`\uFEFF${text}`, "utf16le"))).toEqual({ code: 0, said });
  expect(await verify([file("receipt.json", text), ANY])).toEqual({ code: 0, said });
});

test("P34: given a URL with a trusted checkpoint, verify accepts a real receipt and rejects receipts forged by former validators", async () => {
  const { chain, forged, identity } = await forgedPast();
  const [honest, lying] = await Promise.all([chain, forged].map((each) => serveGateway(createTestGateway(each))));
  onTestFinished(() => void [honest?.stop(), lying?.stop()]);
  const codes = [
    [receiptOf(chain, 1, 0), honest],
    [receiptOf(forged, 1, 0), honest],
    [receiptOf(forged, 9, 0), lying],
  ] as const;
  const ended = codes.map(([receipt, at]) =>
    verify(["-", "--network", `${at?.url}/r/7QK4MZ2X#${identity}`], receiptToText(receipt)),
  );
  expect((await Promise.all(ended)).map(({ code }) => code)).toEqual([0, 1, 1]);
});

test("verify reads stdin to its end, even if the second half of the proof arrives late", async () => {
  const half = proof.length / 2;
  const said = expect.stringContaining("is final in network");
  expect(await verify(["-", ANY], proof.slice(0, half), proof.slice(half))).toEqual({ code: 0, said });
});

/** Long after the command has read what came before. */
const LATE_MS = 2_000;

/** @param late comes after a while */
const verify = (
  args: readonly string[],
  input: string | Buffer = "",
  late = "",
): Promise<{ readonly code: number; readonly said: string }> =>
  new Promise((done) => {
    const child = execFile(
      process.execPath,
      [...programArgs("extras/sdk/commands/verify.ts"), ...args],
      { cwd: ROOT },
      (_failure, out, err) => done({ code: child.exitCode ?? 1, said: out + err }),
    );
    if (late === "") child.stdin?.end(input);
    else {
      child.stdin?.write(input);
      setTimeout(() => child.stdin?.end(late), LATE_MS);
    }
  });
