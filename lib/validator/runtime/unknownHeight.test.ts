/** P33: what is said of heights whose set of validators may be another one. */
import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { attestation, finalized, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { wireOf } from "@/lib/protocol/wire/codec";
import { enterSet } from "@/lib/validator/machine/state/sets";
import { createTestInbound, settled } from "./testing/testInbound";
import { createTestNetwork, finalHeight, type TestNetwork } from "./testing/testNetwork";

let network: TestNetwork | null = null;
afterEach(() => network?.stop());

const FAR = 1_000_000;
const tip = finalized(hashOf("nobody's"), [0, 1, 2], { height: FAR - 1, round: 0 });

const statusAt = (height: number, tipCertificate: typeof tip | null) => ({
  height,
  tipId: tip.blockId,
  tipCertificate,
  round: 0,
  attestation: null,
  nullified: new Uint8Array(0),
  voteFloor: height,
  idleFrom: height,
  seen: { commitment: false, proposal: false, attest: [], nullify: [], finality: [] },
});

test.each([
  ["a peer that claims a far greater height without a certificate is blamed", null, 1],
  [
    "a peer that claims a far greater height is not blamed if the validator set of its certificate is still unknown",
    tip,
    0,
  ],
])("%s", async (_, tipCertificate, errors) => {
  network = await createTestNetwork(4, { awayMs: 0 });
  const [host] = network.hosts;
  const { runner, blamed } = present(host, "a host");
  await network.until(() => host !== undefined && finalHeight(host) >= 1);
  const [neighbour] = runner.node.peers.keys();
  const status = statusAt(FAR, tipCertificate);
  const said = wireOf(runner.node.table).encode({ type: "status", status });
  runner.packet(present(neighbour, "a neighbour"), "votes", said);
  const { height } = runner.node.core.tip;
  await network.until(() => runner.node.core.tip.height > height + 1 && blamed.length >= errors);
  expect(blamed).toHaveLength(errors);
});

test.each([
  ["is verified only once if the validator set stays the same", false, 1],
  ["is verified again if the validator set changes", true, 0],
])("a certificate for a future height %s during the signature check", async (_, changes, delivered) => {
  const inbound = createTestInbound({ params: { awayMs: 0 } });
  const { node } = inbound.node;
  inbound.send(3, { type: "certificate", certificate: tip });
  await settled();
  if (changes) enterSet(node, { from: 2, seats: node.table.validators.toReversed() });
  await inbound.response();
  expect([inbound.delivered.length, inbound.blamed, inbound.failed]).toEqual([delivered, [], []]);
  if (changes) await inbound.response();
  expect(inbound.delivered).toHaveLength(1);
});

const ZERO = { height: 0, round: 0 };
const voteAtZero = (name: string) => attestation(2, hashOf<BlockId>(name), ZERO);

test.each([
  { type: "evidence", evidence: { first: voteAtZero("one"), second: voteAtZero("other") } },
  { type: "certificate", certificate: { ...tip, ...ZERO } },
  { type: "status", status: statusAt(1, { ...tip, ...ZERO }) },
] as const)(
  "a message of type $type with votes for height 0 is malformed, and its sender is blamed",
  async (message) => {
    for (const params of [{}, { awayMs: 0 }]) {
      const inbound = createTestInbound({ params });
      inbound.send(3, message);
      await settled();
      expect([inbound.failed, inbound.blamed]).toEqual([[], [`${peerOf(3)} malformed`]]);
    }
  },
);
