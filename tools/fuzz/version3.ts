/** Fuzz targets for the encodings that only tables of genesis version 3 use. */
import { genesisCodec } from "@/lib/protocol/chain/genesis";
import { type Header, headerCodec } from "@/lib/protocol/chain/header";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW } from "@/lib/protocol/chain/params";
import {
  type Draw,
  sampleBytes,
  sampleFinalized,
  sampleHash,
  sampleHeader,
  sampleSignedGenesis,
  sampleTable,
  sampleTx,
} from "@/lib/protocol/chain/testing/samples";
import { createWire } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { pick } from "./mutate";
import { decoding, type Target } from "./targets";

const SEATS = 4;

/** Sizes on both sides of 32 bits, and the largest one. */
const logSize = (draw: Draw): number => pick([0, 2 ** 32 - 8, 2 ** 40, Number.MAX_SAFE_INTEGER - 16], draw) + draw(16);

const header = (draw: Draw): Header => ({
  ...sampleHeader(draw),
  version: 3,
  logSize: logSize(draw),
  namespaceCount: draw(10_000),
  namespaceRoot: sampleHash(draw),
  seatsAfter: sampleHash(draw),
});

/** The default window is omitted from the encoding, and its neighbours are one mutation away from it. */
function genesis(draw: Draw) {
  const dedupWindow = pick([DEDUP_WINDOW, DEDUP_WINDOW + 1, 2 * DEDUP_WINDOW, 1_024], draw);
  const submitters = Array.from({ length: draw(3) }, () => sampleHash<PublicKey>(draw));
  return sampleTable(SEATS, draw(1) === 0 ? { dedupWindow } : { dedupWindow, submitters }).genesis;
}

function message(draw: Draw): WireMessage {
  const certified = () => ({ header: header(draw), certificate: sampleFinalized(draw, SEATS) });
  const block = () => ({ ...certified(), body: [sampleTx(draw)] });
  const step = () => ({ ...certified(), seats: sampleTable(1 + draw(SEATS)).validators });
  const edge = () => Array.from({ length: draw(2) }, () => sampleBytes(draw, 32 * (1 + draw(2))));
  const kinds: readonly (() => WireMessage)[] = [
    () => ({ type: "hello", sealed: { ...sampleSignedGenesis(draw, SEATS), genesis: genesis(draw) } }),
    () => ({
      type: "transactions",
      txs: [sampleTx(draw), sampleTx(draw)],
      after: [pick(["none", "unknown", sampleHash(draw)], draw), "previous"],
      pendingAt: logSize(draw),
      ...(logSize(draw) % 2 === 0 && { toAll: true }),
    }),
    () => ({ type: "submitter", key: sampleHash(draw), session: sampleHash(draw), signature: sampleBytes(draw, 64) }),
    () => ({ type: "range", from: 1, blocks: [block()], prunedBelow: draw(1_000) }),
    () => ({ type: "wantAnchor", from: 1 + draw(1_000), logSizeMin: logSize(draw) }),
    () => ({ type: "anchor", from: 1, steps: Array.from({ length: draw(2) }, step), start: null }),
    () => ({ type: "anchor", from: 1, steps: [], start: { head: certified(), block: block(), edge: edge() } }),
  ];
  return pick(kinds, draw)();
}

export const VERSION_3_DECODERS: readonly Target[] = [
  decoding("genesis of version 3", genesisCodec, genesis),
  decoding("header of version 3", headerCodec, header),
  decoding("message of version 3", createWire(SEATS), message),
];
