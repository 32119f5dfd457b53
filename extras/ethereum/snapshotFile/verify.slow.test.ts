import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import type { Certificate } from "@/extras/ethereum/certificates/format";
import { openChainFile } from "@/extras/ethereum/thread/chainFile";
import { takeRestoredChains } from "@/extras/gateway/cli/gatewayFolder";
import { restoreSnapshot } from "@/extras/gateway/ethereum/snapshot/restore";
import { openFolder } from "@/extras/headless/folder";
import { present } from "@/lib/base/assert";
import { concatBytes } from "@/lib/base/bytes";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { readIdentity } from "@/lib/protocol/chain/checkpoint";
import { SnapshotError } from "./error";
import { encodeHead, readHead, type SnapshotHead } from "./file";
import { verifySnapshot } from "./verify";

/** Of a chain that release 1.1.0 founded, and that an amendment has given the second rules. */
const SAMPLE = join(import.meta.dirname, "testing/version1.snapshot");
const NETWORK = "aad9753f5c9c58b8b8374e140a5e7a80fc17003ba09c3401048846cd0c68e80d";
const bytes = new Uint8Array(readFileSync(SAMPLE));
const folder = suiteFolder();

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
  ["has trailing bytes", concatBytes(bytes, Uint8Array.of(10)), "goes on after the last piece"],
  ["has too few signatures", withCertificate(({ votes }) => ({ votes: votes.slice(2) })), "got 2 votes"],
  [
    "repeats signatures to reach a quorum",
    withCertificate(({ votes }) => ({ votes: [...votes.slice(2), ...votes.slice(2)] })),
    "got 2 votes",
  ],
  [
    "has an altered block header",
    withHead(({ header }) => ({ header: { ...header, logSize: 0 } })),
    "its header is not",
  ],
  [
    "has a state other than the signed one",
    withCertificate(({ state }) => ({ state: { ...state, blockNumber: 3 } })),
    "does not verify",
  ],
])("a snapshot file that %s is refused", (_, content, message) =>
  expect(verifySnapshot(saved(content), null)).rejects.toThrow(message),
);

test("a snapshot with a flipped bit in its state data is refused", async () => {
  for (let at = 2_500; at < bytes.length; at += 499)
    await expect(verifySnapshot(saved(bytes.with(at, present(bytes[at], "a byte") ^ 1)), null)).rejects.toThrow(
      SnapshotError,
    );
});

test("P34: a snapshot is refused if it belongs to another network, or lacks the trusted checkpoint", async () => {
  const other = "ab".repeat(32);
  await expect(verifySnapshot(SAMPLE, readIdentity(other))).rejects.toThrow("belongs to network");
  await expect(verifySnapshot(SAMPLE, readIdentity(`${NETWORK}.9.${other}`))).rejects.toThrow("former validators");
});

test("restoring a truncated snapshot fails and leaves no file", async () => {
  const data = join(folder, "gateway");
  await expect(restoreSnapshot(saved(bytes.subarray(0, -1)), null, data)).rejects.toThrow("cut short");
  expect(readdirSync(data, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())).toEqual([]);
});

test("restoring into a validator's folder puts the chain database where the validator reads it", async () => {
  const data = join(folder, "validator");
  const seat = await openFolder(data);
  seat.memory.setItem("seat", "0");
  await seat.release();
  await restoreSnapshot(SAMPLE, null, data);
  expect(readdirSync(data)).toContain(`evm-${NETWORK}.db`);
});

const CHAIN = `evm-${NETWORK}.db`;
const { roomCode } = (await verifySnapshot(SAMPLE, null)).table.genesis;

function folderWith(...files: readonly string[]): string {
  const data = mkdtempSync(join(folder, "data-"));
  for (const path of files.map((file) => join(data, file))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "");
  }
  return data;
}

test.each([
  ["a non-validator node", [`${roomCode}-${NETWORK}.db`], ""],
  ["a standalone gateway", ["archive.db"], roomCode],
  ["a gateway that stores tables by network ID", ["archive.db", `${NETWORK}/peers.json`], NETWORK],
  ["a web server", ["server.port", "server/archive.db"], `server/${roomCode}`],
])("restoring into the folder of %s puts the chain database where that node reads it", async (_, files, place) => {
  const data = folderWith(...files);
  const { restored } = await restoreSnapshot(SAMPLE, null, data);
  expect([restored.file, existsSync(restored.file)]).toEqual([join(data, place, CHAIN), true]);
});

test.each([
  ["several web servers", ["server/archive.db", "3001/archive.db"], ""],
  ["belongs to the table AAAAAAAA", [`AAAAAAAA-${NETWORK}.db`], ""],
  ["use the chain of its gateway", ["devnet.json", "validators/0/memory.json"], "validators/0"],
])(
  "restoring a snapshot into a wrong or ambiguous data folder fails, and the error says '%s'",
  async (cause, files, inner) => {
    await expect(restoreSnapshot(SAMPLE, null, join(folderWith(...files), inner))).rejects.toThrow(cause);
  },
);

test("restoring is refused while the node runs, and afterwards replaces an empty chain database, but not a filled one", async () => {
  const data = folderWith("memory.json");
  openChainFile(join(data, CHAIN)).close();
  const running = await openFolder(data);
  await expect(restoreSnapshot(SAMPLE, null, data)).rejects.toThrow("Stop that node");
  await running.release();
  await restoreSnapshot(SAMPLE, null, data);
  await expect(restoreSnapshot(SAMPLE, null, data)).rejects.toThrow("already exists");
});

test.each([
  [[], true],
  [["archive.db"], false],
])(
  "a web server moves a restored chain into its own folder, unless a standalone gateway's archive.db is present (files present: %j)",
  async (files, isTaken) => {
    const data = folderWith(...files);
    await restoreSnapshot(SAMPLE, null, data);
    takeRestoredChains(data, join(data, "server"));
    const found = [join(data, "server"), data].map((root) => existsSync(join(root, roomCode, CHAIN)));
    expect(found).toEqual([isTaken, !isTaken]);
  },
);
