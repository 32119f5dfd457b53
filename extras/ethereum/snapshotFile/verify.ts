/** Verifies a snapshot file without a server: the genesis, each change of the validator set, the certificate and each piece. */
import { closeSync, openSync } from "node:fs";
import { stateDigest } from "@/extras/ethereum/certificates/format";
import { createVoteCheck, votesOfSeats } from "@/extras/ethereum/certificates/signatures";
import type { Traversal } from "@/extras/ethereum/snapshot/traversal";
import { err, ok, type Result } from "@/lib/base/result";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { openRecord } from "@/lib/protocol/lightClient/certificate";
import { followSeats } from "@/lib/protocol/lightClient/seatSteps";
import { SnapshotError } from "./error";
import { readHead, readPieces, type SnapshotHead } from "./file";

export interface VerifiedHead extends SnapshotHead {
  /** With the validator set that has signed the certificate. */
  readonly table: ChainConfig;
}

export type Snapshot = VerifiedHead & Pick<Traversal, "progress" | "remainder">;

/** @param network null to accept any network @throws SnapshotError, and the errors of the file system */
export const verifySnapshot = (path: string, network: LinkIdentity | null): Promise<Snapshot> =>
  withSnapshot(path, network, (file, head) => readPieces(file, head.certificate, () => {}));

/** Verifies the head, and then lets `read` take the pieces. */
export async function withSnapshot(
  path: string,
  network: LinkIdentity | null,
  read: (file: number, head: VerifiedHead) => Promise<Traversal>,
): Promise<Snapshot> {
  const file = openSync(path, "r");
  try {
    const head = await verifyHead(readHead(file));
    if (!head.ok) throw new SnapshotError(`The snapshot is not certified: ${head.error}.`);
    if (network !== null) checkNetwork(head.value, network);
    const { progress, remainder } = await read(file, head.value);
    return { ...head.value, progress, remainder };
  } finally {
    closeSync(file);
  }
}

export async function verifyHead(head: SnapshotHead): Promise<Result<VerifiedHead, string>> {
  const verifier = createVerifier(crypto.subtle);
  const founded = await openRecord(head.signedGenesis, verifier);
  const table = founded.ok ? await followSeats(founded.value, head.steps, verifier) : founded;
  if (!table.ok) return table;
  const { networkId, validators, q, params } = table.value;
  if (!hasStateCertificates(params.evm)) return err("its table has no state certificates");
  const { state } = head.certificate;
  const votes = votesOfSeats(
    head.certificate,
    validators.map(({ signingKey }) => signingKey),
  );
  const [check, digest] = [createVoteCheck(networkId), stateDigest(networkId, state)];
  if (!votes.every((vote) => check(digest, vote))) return err("a vote's signature does not verify");
  if (votes.length < q) return err(`got ${votes.length} votes of the validators, want ${q}`);
  if (`0x${blockIdOf(head.header)}` !== state.tableBlockId) return err("its header is not that of the certified state");
  return ok({ ...head, certificate: { state, votes }, table: table.value });
}

/** P34: a link's checkpoint is the newest change of the validator set. */
function checkNetwork({ table, steps }: VerifiedHead, { networkId, checkpoint }: LinkIdentity): void {
  if (table.networkId !== networkId)
    throw new SnapshotError(`The snapshot belongs to network ${table.networkId}, not to network ${networkId}.`);
  if (checkpoint === null || steps.some(({ header }) => blockIdOf(header) === checkpoint.blockId)) return;
  throw new SnapshotError(
    `The snapshot does not contain block ${checkpoint.height}, the checkpoint in the link, so former validators could have signed it. To trust all former validators, use --network ${networkId}.`,
  );
}
