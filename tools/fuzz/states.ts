/** Fuzz targets for state certificates (E17) and the messages of executors (E18). */
import type { Hex } from "viem";
import { type Certificate, certificateCodec, stateDigest } from "@/extras/ethereum/certificates/format";
import { createStateSigner, createVoteCheck } from "@/extras/ethereum/certificates/signatures";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { type PeerMessage, peerMessageCodec } from "@/extras/ethereum/executor/messages";
import { bindingOf, createTestTable } from "@/extras/ethereum/executor/testing/testTable";
import { present } from "@/lib/base/assert";
import { type Bytes, equalBytes } from "@/lib/base/bytes";
import { type Draw, sampleBytes, sampleHash } from "@/lib/protocol/chain/testing/samples";
import { mutate, pick } from "./mutate";
import { decoding, type Target } from "./targets";

const hash = (draw: Draw): Hex => `0x${sampleHash(draw)}`;
const height = (draw: Draw): number => pick([0, 0, 2 ** 32 - 4, Number.MAX_SAFE_INTEGER - 8], draw) + draw(8);
const list = <T>(draw: Draw, item: () => T): T[] => Array.from({ length: draw(3) }, item);

const certificate = (draw: Draw): Certificate => ({
  state: {
    tableHeight: height(draw),
    tableBlockId: hash(draw),
    timestampMs: height(draw),
    blockNumber: height(draw),
    blockHash: hash(draw),
    stateRoot: hash(draw),
    remainderHash: hash(draw),
  },
  votes: list(draw, () => ({
    signingKey: sampleHash(draw),
    binding: sampleBytes(draw, 64),
    signature: sampleBytes(draw, 65),
  })),
});

function message(draw: Draw): PeerMessage {
  const pieces = list(draw, () => sampleBytes(draw, draw(60)));
  return pick<PeerMessage>(
    [
      { type: "votes", certificate: certificate(draw) },
      { type: "wantVotes", from: height(draw) },
      { type: "wantPieces", id: draw(1_000), tableHeight: height(draw), keys: pieces },
      { type: "pieces", id: draw(1_000), values: pieces },
    ],
    draw,
  );
}

/** A node recovers the signer with the engine, and a client without it. Both must refuse every changed vote. */
const VOTE: Target = {
  name: "verify a vote for a state",
  every: 199,
  async attack(draw) {
    const [networkId, signer, { state }] = [sampleHash(draw), createStateSigner(hash(draw)), certificate(draw)];
    const digest = stateDigest(networkId, state);
    const vote = { ...bindingOf("a", networkId, signer.address), signature: signer.sign(digest) };
    const bytes = certificateCodec.encode({ state, votes: [vote] });
    const changed = certificateCodec.decode(mutateInPlace(bytes, draw));
    for (const check of [createVoteCheck(networkId), createVoteCheck(networkId, engineRecover(await loadEngine()))]) {
      if (!check(digest, vote)) return "rejected a valid vote";
      if (!changed.ok || equalBytes(certificateCodec.encode(changed.value), bytes)) continue;
      const { state: other, votes } = changed.value;
      if (votes.some((each) => check(stateDigest(networkId, other), each))) return "accepted a changed vote";
    }
    return undefined;
  },
};

/** Keeps the length, so that most results still decode. */
function mutateInPlace(bytes: Bytes, draw: Draw): Bytes {
  const mutated = mutate(bytes, draw);
  return bytes.map((byte, at) => mutated[at] ?? byte);
}

/** A node joins beside a faulty peer. The executors' keys are random, but only signatures and request IDs depend on them. */
const EXECUTORS: Target = {
  name: "send changed messages to executors",
  every: 499,
  async attack(draw) {
    const table = await createTestTable(["seat"]);
    const faulty = table.start("faulty", { first: pick([1, 1, 2], draw) });
    const seat = table.start("seat");
    faulty.filter = (sent) => {
      const changed = peerMessageCodec.decode(mutateInPlace(peerMessageCodec.encode(sent), draw));
      return pick([sent, sent, changed.ok ? changed.value : sent, message(draw)], draw);
    };
    table.order([faucetRequest(`0x${sampleHash(draw).slice(0, 40)}`)]);
    table.order();
    const joiner = table.start("joiner", { first: 2 });
    table.wait(20_000);
    table.order();
    table.order();
    const { hash: head } = present(seat.chain, "the seat's chain").head();
    if (joiner.chain?.head().hash !== head) return "the joiner has not reached the seat's block";
    const isUndisturbed = [seat, joiner]
      .map(({ executor }) => executor.status())
      .every(
        ({ certified, differing, divergedAt }) => certified?.tableHeight === 4 && !differing[0] && divergedAt === null,
      );
    return isUndisturbed ? undefined : "an executor lacks the newest certificate, or raises an alarm";
  },
};

export const STATES: readonly Target[] = [
  decoding("state certificate", certificateCodec, certificate),
  decoding("message of an executor", peerMessageCodec, message),
  VOTE,
  EXECUTORS,
];
