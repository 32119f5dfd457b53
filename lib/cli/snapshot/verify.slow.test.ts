import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { concatBytes } from "@/lib/base/bytes";
import type { Certificate } from "@/lib/evm/certificates/format";
import { readIdentity } from "@/lib/protocol/chain/checkpoint";
import { openFolder } from "@/lib/validator/headless/folder";
import { encodeHead, readHead, SnapshotError, type SnapshotHead } from "./file";
import { restoreSnapshot } from "./restore";
import { verifySnapshot } from "./verify";

/** Of a chain that release 1.1.0 founded, and that an amendment has given the second rules. */
const SAMPLE = join(import.meta.dirname, "testing/version1.snapshot");
const NETWORK = "aad9753f5c9c58b8b8374e140a5e7a80fc17003ba09c3401048846cd0c68e80d";
const bytes = new Uint8Array(readFileSync(SAMPLE));
const folder = mkdtempSync(join(tmpdir(), "roundtable-snapshot-"));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(content: Uint8Array): string {
  writeFileSync(join(folder, "changed"), content);
  return join(folder, "changed");
}

function withHead(change: (head: SnapshotHead) => Partial<SnapshotHead>): Uint8Array {
  const file = openSync(SAMPLE, "r");
  const head = readHead(file);
  closeSync(file);
  return concatBytes(encodeHead({ ...head, ...change(head) }), bytes.subarray(encodeHead(head).length));
}

const withCertificate = (change: (certificate: Certificate) => Partial<Certificate>): Uint8Array =>
  withHead(({ certificate }) => ({ certificate: { ...certificate, ...change(certificate) } }));

test("E18: a snapshot file of version 1 verifies", async () => {
  expect(await verifySnapshot(SAMPLE, readIdentity(NETWORK))).toMatchObject({
    certificate: { state: { blockHash: "0x5c13d56daa5f2646a54edac430986db7a65fc3dddd939f65e917470dcd2fc724" } },
    progress: { pieces: 31, missing: 0 },
  });
});

test.each([
  ["is empty", new Uint8Array(0), "no snapshot file"],
  ["is compressed", gzipSync(bytes), "unpack it first"],
  ["has a later version", bytes.with(23, 2), "format version 2"],
  ["is cut short", bytes.subarray(0, -1), "cut short"],
  ["is too long", concatBytes(bytes, Uint8Array.of(10)), "goes on after the last piece"],
  ["has two votes", withCertificate(({ votes }) => ({ votes: votes.slice(2) })), "got 2 votes"],
  ["repeats votes", withCertificate(({ votes }) => ({ votes: [...votes.slice(2), ...votes.slice(2)] })), "got 2 votes"],
  ["has another log", withHead(({ header }) => ({ header: { ...header, logSize: 0 } })), "its header is not"],
  ["has another state", withCertificate(({ state }) => ({ state: { ...state, blockNumber: 3 } })), "does not verify"],
])("a file that %s is refused", (_, content, message) =>
  expect(verifySnapshot(saved(content), null)).rejects.toThrow(message),
);

test("a changed bit among the pieces is found", async () => {
  for (let at = 2_500; at < bytes.length; at += 499)
    await expect(verifySnapshot(saved(bytes.with(at, present(bytes[at], "a byte") ^ 1)), null)).rejects.toThrow(
      SnapshotError,
    );
});

test("P34: a link refuses the snapshot of another network, and one that lacks its checkpoint", async () => {
  const other = "ab".repeat(32);
  await expect(verifySnapshot(SAMPLE, readIdentity(other))).rejects.toThrow("belongs to network");
  await expect(verifySnapshot(SAMPLE, readIdentity(`${NETWORK}.9.${other}`))).rejects.toThrow("former validators");
});

test("a damaged file restores nothing", async () => {
  const data = join(folder, "gateway");
  await expect(restoreSnapshot(saved(bytes.subarray(0, -1)), null, data)).rejects.toThrow("cut short");
  expect(readdirSync(data, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())).toEqual([]);
});

test("a validator's folder gets the chain's file where the validator reads it", async () => {
  const data = join(folder, "validator");
  const seat = await openFolder(data);
  seat.memory.setItem("seat", "0");
  await seat.release();
  await restoreSnapshot(SAMPLE, null, data);
  expect(readdirSync(data)).toContain(`evm-${NETWORK}.db`);
});
