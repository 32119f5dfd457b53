/**
 * Types of heights, rounds, seats, ids and keys. Heights, rounds and seats count from 0 everywhere, also in the web UI.
 */
import type { Brand } from "@/lib/base/brand";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { ascii, sha256Hex } from "@/lib/protocol/crypto/hash";
import { type Hash, hexOf, type Part } from "./codec";

export type Height = number;
export type Round = number;
/** A validator's index in the validator set, from 0 to n − 1. The set can differ from height to height (P28). */
export type Seat = number;

export type NetworkId = Brand<Hash, "NetworkId">;
export type BlockId = Brand<Hash, "BlockId">;
export type TxId = Brand<Hash, "TxId">;
/** Random value that is part of the VRF inputs of the next height (P3). */
export type Seed = Brand<Hash, "Seed">;
/** RFC 9162 root over all transaction ids so far (P21). */
export type LogRoot = Brand<Hash, "LogRoot">;
/** RFC 9162 root over the namespaces of a block (P27). */
export type NamespaceRoot = Brand<Hash, "NamespaceRoot">;
/** The hash of a validator set. It covers the validators and the first height at which they vote (P28). */
export type SetHash = Brand<Hash, "SetHash">;
/** Identifies a change of the validator set (P29). */
export type ChangeId = Brand<Hash, "ChangeId">;
/** An Ed25519 or VRF public key, 32 bytes. */
export type PublicKey = Brand<string, "PublicKey">;

export const networkIdPart = hexOf<NetworkId>(32);
export const blockIdPart = hexOf<BlockId>(32);
export const txIdPart = hexOf<TxId>(32);
export const seedPart = hexOf<Seed>(32);
export const logRootPart = hexOf<LogRoot>(32);
export const namespaceRootPart = hexOf<NamespaceRoot>(32);
export const setHashPart = hexOf<SetHash>(32);
export const changeIdPart = hexOf<ChangeId>(32);
export const publicKeyPart: Part<PublicKey> = hexOf<PublicKey>(32);

/** SHA-256(tag ‖ parts) in hexadecimal. Each kind of id has its own tag, so ids of two kinds never collide. */
export const idOf = <Id extends Hash>(tag: string, ...parts: readonly Bytes[]): Id =>
  sha256Hex(concatBytes(ascii(tag), ...parts)) as Id;

/** The block id of height 0: the parent of the first block is the genesis itself (P1). */
export const genesisBlockId = (networkId: NetworkId): BlockId => networkId as Hash as BlockId;
