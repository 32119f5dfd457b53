/** Downloads the newest certified state from a gateway into a snapshot file. The gateway is untrusted. */
import { type FileHandle, open } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { certificateCodec, type SignedState } from "@/extras/ethereum/certificates/format";
import { bytesOf, hexOf } from "@/extras/ethereum/rpc/params";
import { PIECES_PER_REQUEST_MAX } from "@/extras/ethereum/snapshot/pieces";
import { createTraversal } from "@/extras/ethereum/snapshot/traversal";
import { SnapshotError } from "@/extras/ethereum/snapshotFile/error";
import { encodeHead, encodePieces } from "@/extras/ethereum/snapshotFile/file";
import { type Snapshot, type VerifiedHead, verifyHead } from "@/extras/ethereum/snapshotFile/verify";
import type { Connection } from "@/extras/sdk/connection";
import { createCurrentSet } from "@/extras/sdk/currentSet";
import { type Ask, createAsk, dataForm, quantityForm } from "@/extras/sdk/ethereum/verifying/gateway";
import { headersForm, read, seatsForm, tableForm } from "@/extras/sdk/responses";
import { whileStale } from "@/extras/sdk/retry";
import type { OpenTable } from "@/extras/sdk/table";
import { createWhole } from "@/lib/cli/wholeFile";
import { notProven, stale } from "@/lib/client/refusals";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { fields, list, orNull } from "@/lib/protocol/lightClient/forms";
import { type Later, laterThan, newestBlock } from "./later";

/** A running table certifies its state every two seconds (E16). */
const CERTIFICATE_WAIT = { tries: 12, pauseMs: 500 };

export interface Written extends Snapshot {
  /** The transactions that were final when the command started, and that the snapshot lacks. */
  readonly later: Later | null;
}

/** @throws SnapshotError, RoundtableError, and the errors of the file system */
export const writeSnapshot = (path: string, connection: Connection): Promise<Written> =>
  createWhole(path, async (partial) => {
    const file = await open(partial, "wx");
    try {
      const [table, ask] = [await connection.verifyTable(), createAsk(connection)];
      const set = createCurrentSet({ ...connection, ...table, headAgeMaxMs: Number.POSITIVE_INFINITY });
      if (!hasStateCertificates((await set()).params.evm))
        throw new SnapshotError("This table has no snapshots, because it has no Ethereum chain with the second rules.");
      const fetch = () => whileStale(connection.timeoutMs, () => fetchHead(table, ask), connection.onRetry);
      const { head, later } = await newestHead(fetch, ask);
      await file.appendFile(encodeHead(head));
      const { progress, remainder } = await copyPieces(ask, head.certificate.state, file);
      await file.sync();
      return { ...head, progress, remainder, later };
    } finally {
      await file.close();
    }
  });

/** Waits some seconds for a certificate that covers every transaction which is final now. */
async function newestHead(fetch: () => Promise<VerifiedHead>, ask: Ask) {
  const first = await fetch();
  const newest = await newestBlock(ask);
  const laterOf = ({ certificate }: VerifiedHead) => laterThan(certificate.state.blockNumber, newest, ask);
  if ((await laterOf(first)) === null) return { head: first, later: null };
  for (let tries = 0; tries < CERTIFICATE_WAIT.tries; tries++) {
    await setTimeout(CERTIFICATE_WAIT.pauseMs);
    if (((await ask(certificateForm, "roundtable_getCertificate"))?.blockNumber ?? 0) >= newest) break;
  }
  const head = await fetch();
  return { head, later: await laterOf(head) };
}

const certificateForm = orNull(fields({ certificate: dataForm, blockNumber: quantityForm }));

/** Around a change of the validator set, the responses may not fit together. The caller then tries again. */
async function fetchHead({ transport, heads }: OpenTable, ask: Ask): Promise<VerifiedHead> {
  const response = await ask(certificateForm, "roundtable_getCertificate");
  if (response === null) throw stale("the gateway has no state certificate yet; check that a quorum is executing");
  const certificate = certificateCodec.decode(bytesOf(response.certificate));
  if (!certificate.ok) throw notProven(certificate.error.detail);
  const { header } = (await heads.advance()).head;
  const { signedGenesis } = read(tableForm, await transport.get(""));
  const steps: SeatStep[] = [];
  for (let from = 1; from <= header.height; ) {
    const page = read(seatsForm, await transport.get("seats", { from })).steps;
    const last = page.at(-1)?.header.height ?? 0;
    if (last < from) break;
    steps.push(...page);
    from = last + 1;
  }
  const { tableHeight } = certificate.value.state;
  const [own] = read(headersForm, await transport.get("headers", { from: Math.max(tableHeight, 1), count: 1 })).headers;
  if (own?.height !== tableHeight) throw stale(`the gateway lacks table block ${tableHeight}`);
  const head = await verifyHead({ signedGenesis, steps, certificate: certificate.value, header: own });
  if (!head.ok) throw stale(`the gateway's state is not certified: ${head.error}`);
  // The hash of a set covers the network ID, and the SDK has checked this header against the link (P34).
  if (head.value.table.setHash !== header.seatsAfter)
    throw stale("the gateway's certificate is not of the current validators");
  return head.value;
}

async function copyPieces(ask: Ask, state: SignedState, file: FileHandle) {
  const traversal = createTraversal(state);
  for (let wanted = traversal.next(PIECES_PER_REQUEST_MAX); wanted.length > 0; ) {
    const keys = wanted.map(({ key }) => hexOf(key));
    const values = await ask(list(keys.length, dataForm), "roundtable_getPieces", state.tableHeight, keys);
    if (values.length === 0)
      throw new SnapshotError(
        "The gateway has pruned the state during the download. Raise its GATEWAY_EVM_STATE_SECONDS.",
      );
    const pieces = values.map(bytesOf).map((value, at) => {
      const piece = wanted[at];
      if (piece === undefined || !traversal.accept(piece, value)) throw notProven("the gateway has sent a false piece");
      return { key: piece.key, value };
    });
    await file.appendFile(encodePieces(pieces));
    const left = wanted.slice(pieces.length);
    wanted = [...left, ...traversal.next(PIECES_PER_REQUEST_MAX - left.length)];
  }
  return traversal;
}
