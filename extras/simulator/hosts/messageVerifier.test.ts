/** P33: a simulated validator acts on the verdicts of a real one. */
import { expect, test } from "vitest";
import { advance } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { present } from "@/lib/base/assert";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { received } from "./messageVerifier";

const FAR = 1_000_000;
const world = createWorld(1, calmConfig(4, { ...PRESETS.fast, awayMs: 0 }));
const host = present(world.hosts[0], "a host");
advance(world, 60_000, () => host.disk.blocks.length > 0);
const peer = present([...present(host.node, "a node").peers.keys()][0], "a peer");
const real = present(host.disk.blocks[0]?.certificate, "a certificate");
/** The sender is honest in this world, so the oracle reports any blame as a violation of S6. */
const receive = (message: WireMessage) => () => received(world, host, peer, message);

const farStatus = (tipCertificate: FinalityCertificate | null): WireMessage => ({
  type: "status",
  status: {
    height: FAR,
    tipId: real.blockId,
    tipCertificate,
    round: 0,
    attestation: null,
    nullified: new Uint8Array(0),
    voteFloor: FAR,
    idleFrom: FAR,
    seen: { commitment: false, proposal: false, attest: [], nullify: [], finality: [] },
  },
});

test("P33: a Status that claims a far height without a certificate is malformed, and its sender is blamed", () => {
  expect(receive(farStatus(null))).toThrow(/blames host .*malformed/);
});

test("P33: a Status whose certificate a later validator set may have signed is only a reason to sync", () => {
  expect(receive(farStatus({ ...real, height: FAR - 1 }))()).toEqual({ type: "ahead", peer, height: FAR - 1 });
});

test("P26: the sender of a forged certificate for the current height is blamed", () => {
  const { height } = present(host.node, "a node").core.current;
  const certificate = { ...real, type: "attest", height, round: 7 } as const;
  expect(receive({ type: "certificate", certificate })).toThrow(/blames host .*bad-signature/);
});
