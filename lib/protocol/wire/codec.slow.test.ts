import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { TxId } from "@/lib/protocol/chain/ids";
import { BUNDLED_NULLIFICATIONS_MAX } from "@/lib/protocol/chain/messages";
import { PARAMS, PRESETS } from "@/lib/protocol/chain/params";
import { NULLIFIED_BYTES_MAX } from "@/lib/protocol/chain/status";
import {
  type Draw,
  hashOf,
  sampleAttested,
  sampleBundle,
  sampleBytes,
  sampleCertificate,
  sampleChange,
  sampleCommitment,
  sampleFinalized,
  sampleHash,
  sampleHeader,
  sampleHeight,
  sampleNullified,
  sampleProposal,
  sampleSignedGenesis,
  sampleStatus,
  sampleTx,
  sampleTxIds,
  sampleVote,
  seededDraw,
  unsaltedTx,
} from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { createWire, WIRE_VERSION } from "./codec";
import {
  BODIES_PER_MESSAGE_BYTES,
  IDS_PER_MESSAGE_MAX,
  MESSAGE_BYTES_MAX,
  RANGE_BLOCKS_MAX,
  RANGE_BYTES,
  TXS_PER_MESSAGE_MAX,
} from "./limits";
import { priorityOf, type WireMessage } from "./message";

type Kind = WireMessage["type"];

/** A random message of each kind, for a table of n seats. */
const KINDS: Readonly<Record<Kind, (draw: Draw, n: number) => WireMessage>> = {
  commitment: (draw, n) => ({ type: "commitment", commitment: sampleCommitment(draw, n) }),
  proposal: (draw, n) => ({ type: "proposal", bundle: sampleBundle(draw, n) }),
  vote: (draw, n) => ({ type: "vote", vote: sampleVote(draw, n) }),
  certificate: (draw, n) => ({ type: "certificate", certificate: sampleCertificate(draw, n) }),
  status: (draw, n) => ({ type: "status", status: sampleStatus(draw, n) }),
  evidence: (draw, n) => ({ type: "evidence", evidence: sampleEvidence(draw, n) }),
  ask: (draw) => ({ type: "ask", change: sampleChange(draw), consent: sampleBytes(draw, 64) }),
  approval: (draw, n) => ({
    type: "approval",
    id: sampleHash(draw),
    approval: { seat: draw(n - 1), vouched: draw(1) === 1, signature: sampleBytes(draw, 64) },
  }),
  standing: (draw) => ({
    type: "standing",
    release: `1.${draw(9)}.0`,
    lostUntil: draw(99),
    vouched: [],
    motions: [{ type: "amend", amendment: { values: [{ name: "roundMs", value: draw(9_999) }], keys: [] } }],
    revival: null,
    bound: { height: draw(99), round: draw(9), finalRound: null, isOpen: draw(1) === 1, wasLost: false },
  }),
  invite: (draw, n) => ({ type: "invite", seat: draw(n - 1) }),
  hello: (draw, n) => ({ type: "hello", sealed: draw(1) === 0 ? null : sampleSignedGenesis(draw, n) }),
  announce: (draw) => ({ type: "announce", ids: sampleTxIds(draw, 6) }),
  want: (draw) => ({ type: "want", ids: sampleTxIds(draw, 6) }),
  transactions: (draw) => ({ type: "transactions", txs: Array.from({ length: draw(4) }, () => sampleTx(draw)) }),
  submitter: (draw) => ({
    type: "submitter",
    key: sampleHash(draw),
    session: sampleHash(draw),
    signature: sampleBytes(draw, 64),
  }),
  wantBlock: (draw) => ({ type: "wantBlock", blockId: sampleHash(draw) }),
  block: (draw) => ({ type: "block", header: sampleHeader(draw), txIds: sampleTxIds(draw, 6) }),
  wantRange: (draw) => ({ type: "wantRange", from: sampleHeight(draw), count: draw(2 ** 32 - 1) }),
  range: (draw, n) => ({
    type: "range",
    // No block has height 0: an empty range from there is the encoding of a level.
    from: Math.max(1, sampleHeight(draw)),
    blocks: Array.from({ length: draw(3) }, () => ({
      header: sampleHeader(draw),
      body: Array.from({ length: draw(3) }, () => sampleTx(draw)),
      certificate: draw(1) === 0 ? null : sampleFinalized(draw, n),
    })),
    prunedBelow: sampleHeight(draw),
  }),
  outline: (draw, n) => {
    const ids = sampleTxIds(draw, 6);
    return {
      type: "outline",
      from: sampleHeight(draw),
      skipped: { filled: ids.map((_, i) => ({ height: i + 1, count: 1 })), ids },
      last: { header: sampleHeader(draw), body: [sampleTx(draw)], certificate: sampleFinalized(draw, n) },
    };
  },
  wantAnchor: (draw) => ({ type: "wantAnchor", from: sampleHeight(draw), logSizeMin: sampleHeight(draw) }),
  anchor: (draw, n) => {
    const certified = () => ({ header: sampleHeader(draw), certificate: sampleFinalized(draw, n) });
    const block = { ...certified(), body: [sampleTx(draw)] };
    return {
      type: "anchor",
      from: sampleHeight(draw),
      steps: Array.from({ length: draw(2) }, () => ({
        ...certified(),
        seats: sampleSignedGenesis(draw, n).genesis.validators,
      })),
      start: draw(1) === 0 ? null : { head: certified(), block, edge: [sampleBytes(draw, 64)] },
    };
  },
  wantHeaders: (draw) => ({ type: "wantHeaders", from: draw(1_000), count: draw(2_048) }),
  headers: (draw) => ({ type: "headers", from: 7, headers: [sampleHeader(draw)], prunedBelow: draw(9) }),
  executor: (draw) => ({ type: "executor", bytes: sampleBytes(draw, 64) }),
  level: (draw) => ({ type: "level", level: draw(9) }),
  upgrade: () => ({ type: "upgrade" }),
};

/** Two proposals, or a nullify and a finality vote. */
function sampleEvidence(draw: Draw, n: number): Evidence {
  const proposal = sampleProposal(draw, n);
  if (draw(1) === 0) return { first: proposal, second: { ...proposal, blockId: hashOf("another block") } };
  const { height, round, seat, signature, blockId } = proposal;
  const slot = { height, round, seat, signature };
  return { first: { type: "nullify", ...slot, reason: 3 }, second: { type: "finality", ...slot, blockId } };
}

const kinds = Object.keys(KINDS) as Kind[];
const SEATS = 7;
const wire = createWire(SEATS);

describe.each(kinds)("P26: a message of kind %s", (kind) => {
  test.each([1, 4, 9, 64])("round-trips through the codec at a table of %i", (n) => {
    const anyMessage = fc.gen().map((g) => KINDS[kind]((max) => g(fc.nat, { max }), n));
    const { encode, decode } = createWire(n);
    fc.assert(
      fc.property(anyMessage, (message) => {
        expect(decode(encode(message))).toEqual({ ok: true, value: message });
      }),
      { numRuns: 12 },
    );
  });

  test("has a send priority", () => {
    expect(["control", "votes", "blocks", "sync"]).toContain(priorityOf(KINDS[kind](seededDraw(1), SEATS)));
  });
});

test("P26: the message that announces a node's protocol level encodes as an empty block range", () => {
  const range = { type: "range", from: 0, blocks: [], prunedBelow: 1 } as const;
  expect(wire.encode({ type: "level", level: 1 })).toEqual(wire.encode(range));
});

test("P26: the last release's `upgrade` decodes, although its bytes are the start of an invalid hello", () => {
  expect(wire.decode(wire.encode({ type: "upgrade" }))).toEqual({ ok: true, value: { type: "upgrade" } });
  expect(wire.decode(Uint8Array.of(...wire.encode({ type: "upgrade" }), 0))).toMatchObject({
    error: { detail: expect.stringContaining('"amended: upgrade Roundtable"') },
  });
});

describe("P26: hostile bytes", () => {
  const SEED = 20_251;
  const draw = seededDraw(SEED);
  const seeds = kinds.flatMap((kind) => Array.from({ length: 24 }, () => wire.encode(KINDS[kind](draw, SEATS))));

  test(`are either rejected or re-encode to the same bytes (seed ${SEED})`, () => {
    let accepted = 0;
    // `npm run fuzz` changes as many as it is told.
    for (let i = 0; i < 30_000; i++) {
      const bytes = mutated(seeds[draw(seeds.length - 1)] as Bytes, draw);
      const decoded = wire.decode(bytes);
      if (!decoded.ok) {
        if (decoded.error.action !== "reject") throw new Error(decoded.error.detail);
        continue;
      }
      accepted++;
      const again = wire.encode(decoded.value);
      if (toHex(again) !== toHex(bytes)) throw new Error(`two encodings of one message: ${toHex(bytes).slice(0, 400)}`);
    }
    expect(accepted).toBeGreaterThan(300);
  });

  test.each<readonly [string, Bytes]>([
    ["empty", new Uint8Array(0)],
    ["a version alone", Uint8Array.of(WIRE_VERSION)],
    ["another version", Uint8Array.of(WIRE_VERSION + 1, ...wire.encode({ type: "hello", sealed: null }).slice(1))],
    ["a kind that does not exist", Uint8Array.of(WIRE_VERSION, 99)],
    [
      "a valid message with a trailing byte",
      concatBytes(wire.encode({ type: "hello", sealed: null }), Uint8Array.of(0)),
    ],
  ])("are rejected as malformed if they are %s", (_, bytes) => {
    expect(wire.decode(bytes)).toMatchObject({ ok: false, error: { code: "malformed", action: "reject" } });
  });

  test("above the message size limit are rejected as oversize", () => {
    expect(wire.decode(new Uint8Array(MESSAGE_BYTES_MAX + 1))).toMatchObject({
      ok: false,
      error: { code: "oversize" },
    });
  });

  test("that encode a certificate for 7 seats are rejected at a table of 9", () => {
    const certificate = sampleAttested(draw, SEATS);
    expect(createWire(9).decode(wire.encode({ type: "certificate", certificate })).ok).toBe(false);
  });

  test("that declare 2^32 - 1 IDs are rejected", () => {
    const announce = wire.encode({ type: "announce", ids: [] });
    announce.set([0xff, 0xff, 0xff, 0xff], announce.length - 4);
    expect(wire.decode(announce)).toMatchObject({ ok: false });
  });
});

/** One to three bytes changed, or a piece cut out or doubled, or the head of another message. */
function mutated(bytes: Bytes, draw: Draw): Bytes {
  const kind = draw(9);
  const [from, until] = [draw(bytes.length), draw(bytes.length)].sort((a, b) => a - b) as [number, number];
  if (kind === 0) return concatBytes(bytes.slice(0, from), bytes.slice(until));
  if (kind === 1) return concatBytes(bytes.slice(0, until), bytes.slice(from));
  if (kind === 2) return sampleBytes(draw, draw(200));
  const copy = bytes.slice();
  for (let changes = draw(2); changes >= 0; changes--) copy[draw(draw(1) === 0 ? 12 : copy.length - 1)] = draw(255);
  return copy;
}

describe("P23: the message size limits", () => {
  const n = 64;
  const big = createWire(n);
  /** All seats sign, every list is full. */
  const most: Draw = (max) => max;
  const ids = (count: number): TxId[] => Array.from({ length: count }, () => hashOf<TxId>("id"));
  const txOf = (bytes: number): Transaction => unsaltedTx(new Uint8Array(bytes - 13));
  const attestation = sampleAttested(most, n);
  const nullifications = Array.from({ length: BUNDLED_NULLIFICATIONS_MAX }, () => sampleNullified(most, n));
  const certificate = sampleFinalized(most, n);
  const header = sampleHeader(most);
  const defaultBlock = PRESETS.live.maxBlockBytes;
  const txBytes = PARAMS.maxTxBytes.max;
  const largestBlock = PARAMS.maxBlockBytes.max;

  const largest: readonly (readonly [string, WireMessage])[] = [
    [
      "proposal",
      {
        type: "proposal",
        bundle: { ...sampleBundle(most, n), txIds: ids(PARAMS.maxBlockTxs.max), attestation, nullifications },
      },
    ],
    ["certificate", { type: "certificate", certificate: sampleNullified(most, n) }],
    [
      "status",
      {
        type: "status",
        status: {
          ...sampleStatus(most, n),
          tipCertificate: certificate,
          attestation,
          nullified: new Uint8Array(NULLIFIED_BYTES_MAX).fill(255),
        },
      },
    ],
    ["hello", { type: "hello", sealed: sampleSignedGenesis(most, n) }],
    ["announce", { type: "announce", ids: ids(IDS_PER_MESSAGE_MAX) }],
    ["want", { type: "want", ids: ids(IDS_PER_MESSAGE_MAX) }],
    ["transactions: one as large as a genesis allows", { type: "transactions", txs: [txOf(PARAMS.maxTxBytes.max)] }],
    [
      "transactions: many small ones",
      {
        type: "transactions",
        txs: Array.from({ length: TXS_PER_MESSAGE_MAX }, () => txOf(BODIES_PER_MESSAGE_BYTES / TXS_PER_MESSAGE_MAX)),
      },
    ],
    ["block", { type: "block", header, txIds: ids(PARAMS.maxBlockTxs.max) }],
    [
      "range: as many blocks as allowed, with bodies up to the bound",
      {
        type: "range",
        from: 1,
        blocks: Array.from({ length: RANGE_BLOCKS_MAX }, () => ({
          header,
          body: [txOf(RANGE_BYTES / RANGE_BLOCKS_MAX)],
          certificate,
        })),
        prunedBelow: 0,
      },
    ],
    [
      "range: one block of the largest size a genesis allows",
      {
        type: "range",
        from: 1,
        blocks: [{ header, body: Array.from({ length: largestBlock / txBytes }, () => txOf(txBytes)), certificate }],
        prunedBelow: 0,
      },
    ],
    [
      "range: one block of the default size",
      {
        type: "range",
        from: 1,
        blocks: [{ header, body: Array.from({ length: 16 }, () => txOf(defaultBlock / 16)), certificate }],
        prunedBelow: 0,
      },
    ],
  ];

  test.each(largest)("allow the largest %s", (_, message) => {
    const bytes = big.encode(message);
    expect(bytes.length).toBeLessThanOrEqual(MESSAGE_BYTES_MAX);
    expect(big.decode(bytes).ok).toBe(true);
  });

  test.each<readonly [string, WireMessage]>([
    ["ids", { type: "announce", ids: ids(IDS_PER_MESSAGE_MAX + 1) }],
    ["transactions", { type: "transactions", txs: Array.from({ length: TXS_PER_MESSAGE_MAX + 1 }, () => txOf(14)) }],
    ["ids of a block", { type: "block", header, txIds: ids(PARAMS.maxBlockTxs.max + 1) }],
    ["bytes of a transaction", { type: "transactions", txs: [txOf(PARAMS.maxTxBytes.max + 14)] }],
    [
      "nullifications in a bundle",
      {
        type: "proposal",
        bundle: { ...sampleBundle(most, n), nullifications: [...nullifications, ...nullifications.slice(15)] },
      },
    ],
  ])("make encoding throw for too many %s", (_, message) => {
    expect(() => big.encode(message)).toThrow();
  });
});
