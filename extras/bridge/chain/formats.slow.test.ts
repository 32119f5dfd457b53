/** The bridge's bytes, written out as the specification gives them. viem is the reference for hashes and signatures. */
import {
  concat,
  encodePacked,
  type Hex,
  hashTypedData,
  keccak256,
  numberToHex,
  parseAbiParameters,
  toBytes,
  toHex,
  zeroHash,
} from "viem";
import { sign } from "viem/accounts";
import { serializeTransaction } from "viem/op-stack";
import { expect, test } from "vitest";
import { MARK } from "@/extras/ethereum/chain/records";
import { GENESIS_TIME_MS } from "@/extras/ethereum/chain/testing/testChain";
import { bindingOf, seatKeyOf } from "@/extras/ethereum/executor/testing/testTable";
import { present } from "@/lib/base/assert";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { createTestBridge, depositAt, SEATS, signerOf } from "./testing/testBridge";

const uint = (size: number) => (value: number | bigint) => numberToHex(value, { size });
const [u8, u32, u64] = [uint(1), uint(4), uint(8)];
const list = (items: readonly Hex[]) => concat([u32(items.length), ...items]);
const signed = (name: string, hash: Hex) =>
  sign({ hash, privateKey: toHex(taggedHash(`bridge key ${name}`)), to: "hex" });

const OUTPUT = parseAbiParameters(
  "uint64 number,uint64 l2BlockNumber,bytes32 outputRoot,uint64 deposits,bytes32 inboxHash,bytes32 committee,bytes32 nextCommittee",
);

test("B1, B4: bridge messages, the output hash and the stored bridge state are encoded exactly as specified", async () => {
  const { genesis, order, view, storage } = await createTestBridge();
  const { networkId } = genesis;
  const message = async (name: string, body: Hex, digest?: Hex) => {
    const hash = digest ?? keccak256(concat([toHex("rt/bridge/v1"), `0x${networkId}`, body]));
    return Uint8Array.from(toBytes(concat(["0x7b", body, await signed(name, hash)])));
  };
  const members = SEATS.map((name) => signerOf(name).address);
  const bindings = SEATS.map((name) => {
    const { signingKey, binding } = bindingOf(name, networkId, signerOf(name).address);
    return message(name, concat(["0x00", `0x${signingKey}`, toHex(binding)]));
  });
  const nowMs = GENESIS_TIME_MS + 1_000;
  order(await Promise.all(bindings), { timestampMs: nowMs });

  const [portal, { outputRoot }] = [present(view().portal, "the portal"), present(view().open, "an output").output];
  const committee = keccak256(encodePacked(["address[]"], [members]));
  const numbers = { number: 1n, l2BlockNumber: 0n, deposits: 0n };
  const digest = hashTypedData({
    domain: { name: "Roundtable Bridge", version: "1", chainId: 900, verifyingContract: portal },
    types: { Output: OUTPUT },
    primaryType: "Output",
    message: { ...numbers, outputRoot, inboxHash: zeroHash, committee, nextCommittee: committee },
  });
  const deposit = depositAt(3, { value: 5n, data: "0xabcd" });
  const { sourceHash, from, to, mint, value, gasLimit, data } = deposit;
  const depositBytes = concat([sourceHash, from, to, uint(16)(mint), uint(32)(value), u32(gasLimit), u32(2), data]);
  const sighting = concat([u64(7), u64(9), u8(1)]);
  const report = message("a", concat(["0x01", u64(1), sighting, u64(0), list([depositBytes])]));
  const voters = SEATS.slice(0, 3);
  const votes = voters.map((name) => message(name, concat(["0x02", u64(1)]), digest));
  order(await Promise.all([report, ...votes]), { timestampMs: nowMs });

  const noSighting = concat([u64(0), u64(0), u8(0)]);
  const hash = keccak256(serializeTransaction({ ...deposit, gas: BigInt(gasLimit), type: "deposit" }));
  const seats = SEATS.map((name) => {
    const last = name === "a" ? [u64(1), u64(1), sighting, list([hash])] : [u64(0), u64(0), noSighting, list([])];
    return concat([`0x${seatKeyOf(name)}`, u8(1), signerOf(name).address, ...last]);
  });
  const output = concat([u64(1), u64(0), outputRoot, u64(0), zeroHash, committee, committee]);
  const signatures = voters.map(async (name) => concat([signerOf(name).address, await signed(name, digest)]));
  const voted = concat([output, list(members), list(members), list(await Promise.all(signatures))]);
  expect(toHex(present(storage.get("marks", MARK.bridge), "the state"))).toBe(
    concat([
      ...[u64(1), u64(1), list(seats), u64(nowMs), u8(1), portal, committee, list(members)],
      ...[u64(0), zeroHash, list([]), u64(1), u64(nowMs), u8(0)],
      ...[u8(0), list([voted]), noSighting],
    ]),
  );
});
