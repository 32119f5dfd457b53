/** Fuzz targets for the encodings that only tables of genesis version 3 use. */
import { AMENDABLE, type Amendment, KEY_LISTS, sortedAmendment } from "@/lib/protocol/chain/amendment";
import { genesisCodec } from "@/lib/protocol/chain/genesis";
import { type Header, headerCodec } from "@/lib/protocol/chain/header";
import type { BlockId, PublicKey, SetHash } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW, validateParams } from "@/lib/protocol/chain/params";
import { changeTransaction, NO_CONSENT, pendingChange } from "@/lib/protocol/chain/seatChange";
import { stamped } from "@/lib/protocol/chain/stamp";
import type { Motion, Revival, RevivalStanding } from "@/lib/protocol/chain/standing";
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
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { createWire } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { type Request, requestsRecord, type StoredRequests } from "@/lib/validator/records/requests";
import { revivalRecord, setRecord } from "@/lib/validator/storage/records";
import { mutate, pick } from "./mutate";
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
  return sampleTable(SEATS, draw(1) === 0 ? { dedupWindow } : { dedupWindow, submitters, readers: keys(draw) }).genesis;
}

function message(draw: Draw): WireMessage {
  const certified = () => ({ header: header(draw), certificate: sampleFinalized(draw, SEATS) });
  const block = () => ({ ...certified(), body: [sampleTx(draw)] });
  const step = () => {
    const plain = { ...certified(), seats: sampleTable(1 + draw(SEATS)).validators };
    const { params } = genesis(draw);
    const seedAfter = stamped(plain.header.seedAfter, params);
    return draw(1) === 0 ? plain : { ...plain, header: { ...plain.header, seedAfter }, params };
  };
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
    () => ({
      type: "standing",
      release: `1.${draw(20)}.0`,
      lostUntil: logSize(draw),
      vouched: keys(draw),
      motions: Array.from({ length: draw(2) }, () => motion(draw)),
      revival: orNull(revivalStanding(draw), draw),
      bound: orNull(revival(draw), draw),
    }),
  ];
  return pick(kinds, draw)();
}

const orNull = <T>(value: T, draw: Draw): T | null => (draw(1) === 0 ? null : value);

const keys = (draw: Draw): PublicKey[] => Array.from({ length: draw(2) }, () => sampleHash<PublicKey>(draw));

const amendment = (draw: Draw): Amendment =>
  sortedAmendment({
    values: AMENDABLE.filter(() => draw(5) === 0).map((name) => ({ name, value: pick([0, 1, 2, draw(9_999)], draw) })),
    keys: keys(draw).map((key) => ({ list: pick(KEY_LISTS, draw), key, isListed: draw(1) === 0 })),
  });

const motion = (draw: Draw): Motion =>
  draw(2) === 0 ? { type: "remove", key: sampleHash(draw) } : { type: "amend", amendment: amendment(draw) };

const revival = (draw: Draw): Revival => ({
  height: logSize(draw),
  round: draw(99),
  finalRound: orNull(draw(9), draw),
  isOpen: draw(1) === 0,
  wasLost: draw(1) === 0,
});

function revivalStanding(draw: Draw): RevivalStanding {
  const vote = orNull({ round: draw(9), blockId: sampleHash<BlockId>(draw), hasBlock: draw(1) === 0 }, draw);
  const about = { nonce: logSize(draw), tipId: sampleHash<BlockId>(draw), without: keys(draw) };
  const report = { ...about, round: draw(9), vote, isLost: draw(1) === 0 };
  return { report, promised: orNull(sampleHash(draw), draw) };
}

function requests(draw: Draw): StoredRequests {
  const all: readonly Request[] = [
    { type: "vouch", key: sampleHash(draw), scope: pick(["any", "handover", draw(63)], draw) },
    { type: "leave", successor: keys(draw)[0] ?? null },
    { type: "motion", motion: motion(draw) },
    { type: "revive", ...revivalStanding(draw) },
  ];
  const items = all.filter(() => draw(1) === 0).map((request) => ({ request, expiresAtMs: logSize(draw) }));
  return { setFrom: 1 + draw(99), items };
}

const amendedSet = (draw: Draw): ValidatorSet => ({
  from: 1 + draw(99),
  seats: sampleTable(1).validators,
  ...(draw(2) > 0 && { params: genesis(draw).params }),
});

/** Any client can submit a change, so every validator applies a mutated amendment before it looks at a signature. */
const AMENDMENT: Target = {
  name: "apply an amendment",
  every: 1,
  attack(draw) {
    const table = sampleTable(SEATS, { dedupWindow: DEDUP_WINDOW });
    const change = { type: "amend", before: table.setHash as SetHash, until: 9, amendment: amendment(draw) } as const;
    const approvals = [0, 1, 2].map((seat) => ({ seat, vouched: true, signature: NO_CONSENT }));
    const tx = changeTransaction({ change, consent: NO_CONSENT, approvals });
    const params = pendingChange(table, 1, { ...tx, payload: mutate(tx.payload, draw) })?.set.params;
    if (params === undefined) return undefined;
    return (
      validateParams(params, SEATS) ??
      (setRecord.decode(setRecord.encode({ from: 2, seats: [], params })).ok ? undefined : "no encoding")
    );
  },
};

export const VERSION_3_DECODERS: readonly Target[] = [
  decoding("genesis of version 3", genesisCodec, genesis),
  decoding("header of version 3", headerCodec, header),
  decoding("message of version 3", createWire(SEATS), message),
  decoding("list of stored requests", requestsRecord, requests),
  decoding("stored revival", revivalRecord, revival),
  decoding("stored set", setRecord, amendedSet),
  AMENDMENT,
];
