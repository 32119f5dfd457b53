/**
 * P25, a validator's part in founding. It acknowledges a draft that has its keys and a time near its own clock's, never
 * an attempt below one it acknowledged before. It accepts a signed genesis only with all n signatures, and only of the
 * network that the link names. With a genesis file, founding.ts replaces the check of the time (P36).
 */

import type { Bytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { type ChainConfig, type Genesis, openChainConfig, seatOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { ignore, type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { acknowledgementBytes, openSignedGenesis, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { ToNode } from "@/lib/validator/port/port";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { validatePinnedDraft } from "./founding";
import { type Opened, publicKeysOf } from "./identity";

export interface Acknowledged {
  readonly networkId: NetworkId;
  readonly signature: Bytes;
}

export interface Lobby {
  /** Signs the draft, after its attempt is durable as acknowledged. */
  acknowledge(genesis: Genesis, attempt: number): Promise<Result<Acknowledged, Rejection>>;
  /** The table of a signed genesis that is valid and the one to follow, after the record is durable. */
  take(record: SignedGenesis, introducedBy: Introducer): Promise<Result<ChainConfig, Rejection>>;
  /** Why a valid table is not the one to follow; undefined if it is. */
  validateTable(table: ChainConfig, introducedBy: Introducer): Rejection | undefined;
}

/**
 * Where a signed genesis came from. Anyone can start another table under this room's code, so without a link that names
 * the network the page is trusted to name it, and a peer only if the genesis has this seat. A stored record was checked
 * before.
 */
export type Introducer = "page" | "peer" | "store";

export function createLobby(
  { roomCode, networkId: wanted, pinned }: Pick<Extract<ToNode, { type: "open" }>, "roomCode" | "networkId" | "pinned">,
  opened: Opened,
  verifier: Verifier,
  wallMs: () => number,
): Lobby {
  let promised = opened.image.promisedAttempt;
  /** The network acknowledged with it: repeating the same acknowledgement, as after a crash, is safe. */
  let promisedNetwork = opened.image.promisedNetwork;
  /** A signed genesis is stored or being stored: no draft is acknowledged any more. */
  let begun = opened.image.signedGenesis !== null;
  const { store, keys, isOfKeyFile = false } = opened;
  const { signingKey, vrfKey } = publicKeysOf(opened);
  // P36: a store that is dated in the future was created while the clock was ahead. It existed by now at the latest.
  const createdAtMs = Math.min(opened.image.identity.createdAtMs, wallMs());
  // One after another: else a table could begin between the check of a draft and its signature.
  const inTurn = createSerialQueue();

  function validateDraft(genesis: Genesis, attempt: number, table: ChainConfig): string | undefined {
    const seat = signingKey === null ? null : seatOf(table, signingKey);
    if (genesis.roomCode !== roomCode) return `got a draft for room ${genesis.roomCode}, want ${roomCode}`;
    if (seat === null || genesis.validators[seat]?.vrfKey !== vrfKey) return "got a draft without this seat's keys";
    const error =
      pinned === undefined
        ? validateComposedDraft(genesis, opened, wallMs())
        : validatePinnedDraft(pinned, table, attempt, { createdAtMs, nowMs: wallMs() });
    if (error !== undefined) return error;
    if (begun) return `got a draft for attempt ${attempt}, but this validator has already started`;
    const isAgain = attempt === promised && table.networkId === promisedNetwork;
    if (attempt <= promised && !isAgain)
      return `got a draft for attempt ${attempt}, but this validator has already acknowledged attempt ${promised}`;
    return undefined;
  }

  const validateTable: Lobby["validateTable"] = (table, introducedBy) =>
    errorOf(table, introducedBy, { roomCode, wanted, signingKey });

  async function acknowledge(genesis: Genesis, attempt: number): Promise<Result<Acknowledged, Rejection>> {
    const table = openChainConfig(genesis);
    if (!table.ok) return table;
    const error = validateDraft(genesis, attempt, table.value);
    if (error !== undefined || keys === null) return err(reject("bad-genesis", error ?? "got a draft for an observer"));
    const { networkId } = table.value;
    [promised, promisedNetwork] = [attempt, networkId];
    await store.write({ promisedAttempt: attempt, promisedNetwork: networkId }); // Durable before it is signed.
    return ok({ networkId, signature: await keys.signing.sign(acknowledgementBytes(networkId, attempt)) });
  }

  async function take(record: SignedGenesis, introducedBy: Introducer): Promise<Result<ChainConfig, Rejection>> {
    const { attempt } = record;
    const opened = openSignedGenesis(record);
    if (!opened.ok) return opened;
    const error = validateTable(opened.value.table, introducedBy);
    if (error !== undefined) return err(error);
    const stale = () =>
      err(
        reject(
          "stale",
          `got the signed genesis of attempt ${attempt}, but this validator has acknowledged attempt ${promised}`,
        ),
      );
    const isPromisedNetwork = opened.value.table.networkId === promisedNetwork;
    // P36: an earlier signed genesis of the pinned network shows that the table exists, so it ends a second founding.
    if (keys !== null && attempt < promised && !(isOfKeyFile && isPromisedNetwork)) return stale();
    if (!(await areValid(verifier, opened.value.toVerify)))
      return err(reject("bad-signature", "got a signed genesis with a wrong signature"));
    const hadBegun = begun;
    begun = true;
    // P36: only the store that acknowledged this very attempt knows that its keys have not voted yet.
    const isFounding = attempt === promised && isPromisedNetwork;
    if (await isStored(store, { signedGenesis: record, ...(isOfKeyFile && !isFounding && { forgot: true }) }))
      return ok(opened.value.table);
    begun = hadBegun;
    return stale();
  }

  return {
    acknowledge: (genesis, attempt) => inTurn(() => acknowledge(genesis, attempt)),
    validateTable,
    take: (record, introducedBy) => inTurn(() => take(record, introducedBy)),
  };
}

/** Checks a draft that the server has composed. */
function validateComposedDraft({ genesisTimeMs, params }: Genesis, opened: Opened, nowMs: number): string | undefined {
  if (opened.isOfKeyFile) return "got a draft, but a key file founds a table only together with a genesis file";
  const offMs = Math.abs(genesisTimeMs - nowMs);
  return offMs > params.maxDriftMs
    ? `got a genesis time ${offMs} ms away from the local clock, want at most ${params.maxDriftMs}`
    : undefined;
}

/** What a tab looks for. */
interface Seeker {
  readonly roomCode: string;
  /** By its link; null if that names none. */
  readonly wanted: NetworkId | null;
  /** Null for an observer. */
  readonly signingKey: PublicKey | null;
}

function errorOf(
  table: ChainConfig,
  introducedBy: Introducer,
  { roomCode, wanted, signingKey }: Seeker,
): Rejection | undefined {
  const { genesis, networkId } = table;
  if (genesis.roomCode !== roomCode)
    return reject("wrong-network", `got a record of room ${genesis.roomCode}, want ${roomCode}`);
  if (wanted !== null)
    return wanted === networkId ? undefined : reject("wrong-network", `got network ${networkId}, want ${wanted}`);
  const isOurs = signingKey !== null && seatOf(table, signingKey) !== null;
  if (introducedBy === "peer" && !isOurs)
    return ignore(
      "wrong-network",
      "a peer sent a signed genesis that does not include this validator; only the server can introduce such a table",
    );
  return undefined;
}

async function areValid(
  verifier: Verifier,
  signed: readonly { readonly key: Bytes; readonly bytes: Bytes; readonly signature: Bytes }[],
): Promise<boolean> {
  for (const { key, bytes, signature } of signed) if (!(await verifier.verify(signature, bytes, key))) return false;
  return true;
}

/** False on a conflict: another tab of this seat has acknowledged a later draft, or stored another record. */
async function isStored(store: Store, batch: Pick<WriteBatch, "signedGenesis" | "forgot">): Promise<boolean> {
  try {
    await store.write(batch);
    return true;
  } catch (failure) {
    if (failure instanceof StorageError && failure.code === "conflict") return false;
    throw failure;
  }
}
