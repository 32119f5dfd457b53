/**
 * The newest verified head of a table. A later one counts only if its log provably continues this one's, so a server can
 * neither take back what was final nor show two programs two chains unnoticed.
 */
import { fromHex } from "@/lib/base/bytes";
import { RoundtableError } from "@/lib/client/error";
import { notProven, stale } from "@/lib/client/refusals";
import type { Checkpoint, Head } from "@/lib/client/values";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import { toJson } from "@/lib/protocol/lightClient/json";
import { verifyConsistency } from "@/lib/protocol/merkle/verify";
import type { CheckpointStore } from "./api";
import type { Lineage } from "./lineage";
import type { Prover } from "./prover";
import { consistencyForm, headForm, read } from "./responses";
import { hasCode } from "./retry";
import type { Transport } from "./transport";
import { createTurns } from "./turns";

export interface Growth {
  /** Null if there was none. */
  readonly older: Checkpoint | null;
  readonly newer: Checkpoint;
  readonly head: Head;
}

export interface Heads {
  /**
   * Asks for the newest head and keeps it.
   * @param own the caller's transport, for the request of the head
   * @throws RoundtableError `stale`, `diverged`, `not-proven`
   */
  advance(own?: Transport): Promise<Growth>;
  /**
   * With a store, keeps the last of these proven headers as the head, if that header is newer.
   * @throws RoundtableError as `advance`
   */
  keep(headers: readonly Header[], certificate: FinalityCertificate | null): Promise<void>;
}

export interface HeadsDeps {
  readonly transport: Transport;
  readonly prover: Prover;
  readonly lineage: Lineage;
  readonly table: ChainConfig;
  /** The block that the table's link names. */
  readonly linked: Checkpoint | null;
  /** The last verified head, and where it is kept. */
  readonly known: Checkpoint | null;
  readonly store: CheckpointStore | undefined;
}

export function createHeads({ transport, prover, lineage, table, linked, known, store }: HeadsDeps): Heads {
  let last = known;
  // Two calls at once must not compare with the same head and keep the older one.
  const queue = createTurns();

  async function advance(own: Transport): Promise<Growth> {
    const older = last;
    const finalHeight = lineage.height();
    const { header, certificate } = read(headForm, await own.get("head"));
    // P34: the validators that the last head names must be known first, or former ones could sign the new head.
    if (older !== null && header.height >= older.height) await lineage.trust(older);
    await prover.certify([header], certificate);
    const newer = pointOf(table, [header], certificate);
    if (older !== null) await compare(older, newer);
    if (linked !== null && linked.height > (older?.height ?? 0)) await compare(linked, newer);
    if (newer.height < finalHeight) throw stale(behind(newer.height, finalHeight));
    await lineage.prove([header], certificate);
    if (older === null || newer.height > older.height) {
      await store?.save(newer);
      last = newer;
    }
    return { older, newer, head: { header, blockId: newer.blockId } };
  }

  async function keep(headers: readonly Header[], certificate: FinalityCertificate, newest: Header): Promise<void> {
    if (last !== null && newest.height <= last.height) return;
    const newer = pointOf(table, [newest], certificate);
    for (const older of linked !== null && linked.height > (last?.height ?? 0) ? [last, linked] : [last]) {
      // A block below the link's block has been proven to be its ancestor.
      if (older === null || older.height > newer.height) continue;
      // A reader of consecutive blocks needs no consistency proof.
      if (!headers.some(({ parentId }) => parentId === older.blockId)) await compare(older, newer);
    }
    await store?.save(newer);
    last = newer;
  }

  async function compare(older: Checkpoint, newer: Checkpoint): Promise<void> {
    if (newer.height < older.height)
      throw new RoundtableError("stale", behind(newer.height, older.height), true, [older, newer]);
    if (newer.height === older.height) {
      if (newer.blockId !== older.blockId) throw diverged(older, newer);
      return;
    }
    const response = await transport.get("consistency", { first: older.height, second: newer.height });
    const { older: given, proof } = read(consistencyForm, response);
    if (given.header.height !== older.height)
      throw notProven(
        `requested a consistency proof from height ${older.height}, but got one from ${given.header.height}`,
      );
    if (blockIdOf(given.header) !== older.blockId) {
      const headers = [given.header, ...given.descent] as const;
      await prover.certify(headers, given.certificate);
      throw diverged(older, pointOf(table, headers, given.certificate));
    }
    const [first, second] = [fromHex(older.logRoot), fromHex(newer.logRoot)];
    const grown = verifyConsistency(older.logSize, newer.logSize, first, second, proof);
    if (!grown.ok)
      throw notProven(
        `the consistency proof from height ${older.height} to ${newer.height} is invalid: ${grown.error.detail}`,
      );
  }

  return {
    advance: (own = transport) => queue(() => advance(own)),
    async keep(headers, certificate) {
      const newest = headers.at(-1);
      if (store === undefined || newest === undefined || certificate === null) return;
      await queue(() => keep(headers, certificate, newest)).catch((error: unknown) => {
        // Behind a load balancer, the request for the consistency proof may reach a gateway that is behind.
        throw hasCode(error, "not-final") ? stale(error.detail) : error;
      });
    },
  };
}

/** @param headers the head's, then later ones up to the one that the certificate is of */
export const pointOf = (
  { networkId }: ChainConfig,
  headers: readonly [Header, ...Header[]],
  certificate: FinalityCertificate,
): Checkpoint => {
  const [{ height, logSize, logRoot, seatsAfter }] = headers;
  const blockId = blockIdOf(headers[0]);
  return { networkId, height, blockId, logSize, logRoot, seats: seatsAfter, proof: toJson({ headers, certificate }) };
};

const behind = (height: number, finalHeight: number): string =>
  `the gateway is at height ${height}, but block ${finalHeight} is known to be final`;

export const diverged = (older: Checkpoint, newer: Checkpoint): RoundtableError =>
  new RoundtableError(
    "diverged",
    `final block ${newer.blockId} at height ${newer.height} conflicts with the verified block ${older.blockId} at height ${older.height}`,
    false,
    [older, newer],
  );
