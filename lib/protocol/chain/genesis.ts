/**
 * The genesis (P1): the first validators and the parameters of a chain. Its hash is the network ID. Votes, proposals,
 * VRF inputs and transaction IDs all depend on the network ID, so they cannot be replayed on another chain.
 *
 * There are three genesis versions:
 * 1. The validator set is fixed.
 * 2. The validator set can change (P28), and each header has a Merkle root of its block's namespaces (P27).
 * 3. In addition, the transaction log has no size limit (P20), and optional parameters are encoded by name.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { codec, listUpTo, type Part, struct, u8, u64 } from "./codec";
import { type Height, idOf, type NetworkId, type PublicKey, type Seat, type SetHash } from "./ids";
import { namePart, ROOM_CODE, roomCodePart, validateRecordedName } from "./names";
import { type Params, validateParams } from "./params";
import { fixedSetParamsPart, paramsPart, unboundedParamsPart } from "./paramsCodec";
import { faultyMax, quorum } from "./quorum";
import { type Rejection, reject } from "./rejection";
import { SEATS_MAX, setHashOf, type Validator, type ValidatorSet, validateSeats, validatorPart } from "./validatorSet";

/** The genesis version in which the validator set is fixed. */
export const FIXED_SET_VERSION = 1;
/** The genesis version in which the validator set can change, and the log ends at `maxLogSize`. */
export const CHANGING_SET_VERSION = 2;
/** The genesis version in which the validator set can change, and the log is unbounded. */
export const UNBOUNDED_LOG_VERSION = 3;

/** Infers the genesis version from the parameters: version 2 added `awayMs`, and version 3 added `dedupWindow`. */
export function genesisVersionOf({ awayMs, dedupWindow }: Pick<Params, "awayMs" | "dedupWindow">): number {
  if (dedupWindow !== undefined) return UNBOUNDED_LOG_VERSION;
  return awayMs === undefined ? FIXED_SET_VERSION : CHANGING_SET_VERSION;
}

export interface Genesis {
  readonly version: number;
  readonly roomCode: string;
  readonly name: string;
  readonly params: Params;
  /** Milliseconds since the Unix epoch; the time of the virtual block at height 0. */
  readonly genesisTimeMs: number;
  readonly validators: readonly Validator[];
}

/**
 * The configuration that all parts of a validator share: a validated genesis, one validator set, and the values derived
 * from both. Each validator set has its own `ChainConfig`.
 */
export interface ChainConfig {
  readonly genesis: Genesis;
  readonly networkId: NetworkId;
  /** The parameters in effect. They are those of the genesis, unless `isAmended` is set (P40). */
  readonly params: Params;
  readonly isAmended?: true;
  /** The validators, in seat order. `from` is the first height at which this set votes (P28). */
  readonly validators: readonly Validator[];
  readonly from: Height;
  /** The hash that identifies this set in headers. Null if the table's set is fixed. */
  readonly setHash: SetHash | null;
  /** n is the number of seats, f the number of faulty validators tolerated, and q the quorum (P2). */
  readonly n: number;
  readonly f: number;
  readonly q: number;
}

const genesisOf = (params: Part<Params>): Part<Genesis> =>
  struct<Genesis>({
    version: u8,
    roomCode: roomCodePart,
    name: namePart,
    params,
    genesisTimeMs: u64,
    validators: listUpTo(SEATS_MAX, validatorPart),
  });

const PARTS: ReadonlyMap<number | undefined, Part<Genesis>> = new Map([
  [FIXED_SET_VERSION, genesisOf(fixedSetParamsPart)],
  [CHANGING_SET_VERSION, genesisOf(paramsPart)],
  [UNBOUNDED_LOG_VERSION, genesisOf(unboundedParamsPart)],
]);

const unknownVersion = (version: number | undefined): string =>
  `got genesis version ${version}, want ${FIXED_SET_VERSION} to ${UNBOUNDED_LOG_VERSION}`;

function partOf(version: number | undefined): Part<Genesis> {
  const part = PARTS.get(version);
  if (part === undefined) throw new RangeError(unknownVersion(version));
  return part;
}

/** The encoding of a genesis. Its first byte is the version, which determines how the parameters are encoded. */
export const genesisPart: Part<Genesis> = {
  write: (writer, genesis) => partOf(genesis.version).write(writer, genesis),
  read: (reader) => partOf(reader.bytes[reader.at]).read(reader),
};

export const genesisCodec = codec("genesis", genesisPart);

/** @throws RangeError if a field breaks its bound; {@link openChainConfig} returns that as a value instead. */
export const networkIdOf = (genesis: Genesis): NetworkId =>
  idOf<NetworkId>("rt/genesis/v1", genesisCodec.encode(genesis));

/** Validates a genesis, and returns the configuration for the validator set in that genesis. */
export function openChainConfig(genesis: Genesis): Result<ChainConfig, Rejection> {
  const error = validateGenesis(genesis);
  return error === undefined ? ok(configOf(genesis)) : err(reject("bad-genesis", error));
}

/**
 * The configuration at height 1.
 * @param genesis must have been validated
 */
export const configOf = (genesis: Genesis): ChainConfig => {
  const chain = { genesis, networkId: networkIdOf(genesis) };
  return withSet(chain, { from: 1, seats: genesis.validators });
};

/** The configuration of the same chain with another validator set. It applies from that set's first height (P28). */
export function withSet(
  { genesis, networkId }: Pick<ChainConfig, "genesis" | "networkId">,
  set: ValidatorSet,
): ChainConfig {
  const n = set.seats.length;
  return {
    genesis,
    networkId,
    params: set.params ?? genesis.params,
    ...(set.params && { isAmended: true }),
    validators: set.seats,
    from: set.from,
    setHash: genesis.version === FIXED_SET_VERSION ? null : setHashOf(networkId, set),
    n,
    f: faultyMax(n),
    q: quorum(n),
  };
}

/** Whether the set of validators can change, and headers are of version 2 or later. */
export const isChanging = ({ genesis }: Pick<ChainConfig, "genesis">): boolean => genesis.version !== FIXED_SET_VERSION;

/** What is wrong with a genesis, or undefined. */
export function validateGenesis(genesis: Genesis): string | undefined {
  const { version, params, validators } = genesis;
  if (!PARTS.has(version)) return unknownVersion(version);
  if (!ROOM_CODE.test(genesis.roomCode))
    return `got room code ${genesis.roomCode}, want 8 characters of Crockford base32`;
  if (!Number.isSafeInteger(genesis.genesisTimeMs) || genesis.genesisTimeMs < 0)
    return `got genesis time ${genesis.genesisTimeMs}`;
  return (
    validateRecordedName(genesis.name) ??
    validateSeats(validators) ??
    validateParams(params, validators.length) ??
    validateVersion(version, params)
  );
}

/**
 * Checks that the parameters fit the version. Version 1 has neither `awayMs` nor `dedupWindow`. Version 2, whose
 * validator set can change, has only `awayMs`. Version 3 has both.
 */
function validateVersion(version: number, { awayMs, dedupWindow }: Params): string | undefined {
  if ((version === UNBOUNDED_LOG_VERSION) !== (dedupWindow !== undefined))
    return `got ${dedupWindow === undefined ? "no" : "a"} dedupWindow in genesis version ${version}, want it only in version 3`;
  if (version === FIXED_SET_VERSION)
    return awayMs === undefined ? undefined : `got awayMs ${awayMs} in genesis version ${version}, want none`;
  return awayMs === undefined ? `got no awayMs in genesis version ${version}, want one` : undefined;
}

export const seatOf = ({ validators }: Pick<ChainConfig, "validators">, signingKey: PublicKey): Seat | null => {
  const seat = validators.findIndex((validator) => validator.signingKey === signingKey);
  return seat < 0 ? null : seat;
};
