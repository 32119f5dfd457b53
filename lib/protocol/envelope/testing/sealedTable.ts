/** Test support: a validator set with known secrets, its answers, and envelopes that a dishonest sender has altered. */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { type Header, NO_EXTENSION } from "@/lib/protocol/chain/header";
import {
  type BlockId,
  type Height,
  idOf,
  type LogRoot,
  type NetworkId,
  type PublicKey,
  type Seat,
  type Seed,
} from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { setHashOf, type Validator } from "@/lib/protocol/chain/validatorSet";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { type AnswerEntry, answerBytes, answerTo, answerTransaction } from "@/lib/protocol/envelope/answer";
import { keysOf, type Plain, seal, seedOf } from "@/lib/protocol/envelope/envelope";
import {
  contextHash,
  envelopeBytes,
  envelopeIn,
  envelopePayload,
  shareHashOf,
  slotInfo,
  type UnsignedEnvelope,
} from "@/lib/protocol/envelope/format";
import { createOpener, type OpenerBlock, type Opening } from "@/lib/protocol/envelope/opener";
import type { Primitives } from "@/lib/protocol/envelope/types";

export const SEALING = { sealedMax: 256 } as const;

/** 32 bytes that depend only on the name. */
export const named = (name: string): Bytes => sha256(ascii(name));

interface Options {
  readonly network?: string;
  readonly from?: Height;
  /** Replaces the public keys, but not the secrets. */
  readonly validators?: readonly Validator[];
}

export type SealedTable = ReturnType<typeof sealedTable>;

export function sealedTable(p: Primitives, n: number, options: Options = {}) {
  const { network = "network", from = 1 } = options;
  const networkId = toHex(named(network)) as NetworkId;
  const secrets = Array.from({ length: n }, (_, seat) => ({
    signing: named(`signing key ${seat}`),
    vrf: named(`VRF key ${seat}`),
  }));
  const validators =
    options.validators ??
    secrets.map(({ signing, vrf }, seat) => ({
      signingKey: toHex(p.publicKeyOf(signing)) as PublicKey,
      vrfKey: toHex(p.publicKeyOf(vrf)) as PublicKey,
      name: `seat ${seat}`,
    }));
  const table = { networkId, validators, setHash: setHashOf(networkId, { from, seats: validators }) };
  const idOfTx = (tx: Transaction) => txIdOf(networkId, tx);
  const secretsOf = (seat: Seat) => present(secrets[seat], "the seat's secrets");
  return {
    p,
    table,
    secrets,
    idOf: idOfTx,
    blockOf: (height: Height, body: readonly Transaction[]): OpenerBlock => ({
      header: { ...HEADER, height, seatsAfter: table.setHash },
      blockId: blockIdAt(height),
      txIds: body.map(idOfTx),
      body,
    }),
    /** The entry with which an honest validator in this seat answers the envelope. */
    entryOf: (seat: Seat, tx: Transaction) => answerTo(p, table, seat, secretsOf(seat).vrf, idOfTx(tx), tx),
    /** Builds an answer transaction with arbitrary entries that claims to come from `seat`. */
    answerOf(
      height: Height,
      seat: Seat,
      entries: readonly AnswerEntry[],
      { signer = seat, blockId = blockIdAt(height) } = {},
    ) {
      const unsigned = { height, blockId, seat, entries };
      return answerTransaction(unsigned, p.sign(secretsOf(signer).signing, answerBytes(networkId, unsigned)));
    },
  };
}

/** The answers of these seats to an envelope that is final at height 1. */
export const honestAnswers = (t: SealedTable, tx: Transaction, seats: readonly Seat[]): Transaction[] =>
  seats.flatMap((seat) => {
    const entry = t.entryOf(seat, tx);
    return entry === null ? [] : [t.answerOf(1, seat, [entry])];
  });

/** The opening that a reader computes after these seats have answered honestly; null if the envelope still waits. */
export function openingAfter(t: SealedTable, tx: Transaction, seats: readonly Seat[]): Opening | null {
  const opener = createOpener(t.p, SEALING);
  const answers = honestAnswers(t, tx, seats);
  opener.addBlock(t.blockOf(1, [tx]), t.table);
  opener.addAnswers(2, answers.map(t.idOf), answers);
  return opener.take()[0]?.openings[0] ?? null;
}

export const blockIdAt = (height: Height): BlockId => idOf<BlockId>("rt/test/v1", ascii(`block ${height}`));

/** A placeholder header. The opener reads only `height` and `seatsAfter`. */
const HEADER: Header = {
  ...NO_EXTENSION,
  height: 0,
  round: 0,
  parentId: blockIdAt(0),
  timestampMs: 0,
  proposer: 0,
  commitmentProof: new Uint8Array(80),
  seedAfter: toHex(named("seed")) as Seed,
  txCount: 0,
  logSize: 0,
  logRoot: toHex(named("root")) as LogRoot,
};

/**
 * - `garbled`: the hash is that of the true share, but the slot does not decrypt.
 * - `inconsistent`: the slot decrypts to a share that has the slot's hash, but is not on the polynomial.
 */
export type SlotKind = "good" | "garbled" | "inconsistent";

/** A sender, who knows the seed of its envelope and can therefore sign any variant of it. */
export function senderOf({ p, table }: SealedTable, plain: Plain, secret: Bytes) {
  const tx = seal(p, table, plain, secret);
  const envelope = present(envelopeIn(tx), "the envelope");
  const context = contextHash({ ...table, namespace: plain.namespace, salt: plain.salt });
  const seed = seedOf(context, secret, plain.payload);
  const keys = keysOf(context, seed);
  function signed(change: Partial<UnsignedEnvelope>, signingSecret = keys.signingSecret()): Transaction {
    const unsigned = { ...envelope, ...change };
    const signature = p.sign(signingSecret, envelopeBytes(context, unsigned));
    return { ...tx, payload: envelopePayload({ ...unsigned, signature }) };
  }
  function slotOf(seat: Seat, share: Bytes, ikmE = keys.ikmE(seat), oneTimeKey = envelope.oneTimeKey) {
    const { vrfKey } = present(table.validators[seat], "the validator");
    return {
      shareHash: shareHashOf(context, oneTimeKey, seat, share),
      sealedShare: p.encryptTo(fromHex(vrfKey), slotInfo(context, oneTimeKey, seat), ikmE, share),
    };
  }
  const withSlots = (kinds: readonly SlotKind[]): Transaction =>
    signed({
      slots: envelope.slots.map((slot, seat) => {
        if (kinds[seat] === "garbled") return { ...slot, sealedShare: flipped(slot.sealedShare, 40) };
        return kinds[seat] === "inconsistent" ? slotOf(seat, shareOffPolynomial(seat)) : slot;
      }),
    });
  return { tx, envelope, context, seed, keys, signed, slotOf, withSlots };
}

export const shareOffPolynomial = (seat: Seat): Bytes => named(`share off the polynomial ${seat}`);

/** A copy with one bit changed. */
export const flipped = (bytes: Bytes, at: number): Bytes => bytes.map((byte, i) => (i === at ? byte ^ 1 : byte));
