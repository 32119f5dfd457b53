/**
 * The newest certified state that a client has verified (E17). A certificate needs a quorum of the current validator set,
 * because former validators still have their keys (P34). Under one set, the client never returns to an older state.
 */

import {
  type Certificate,
  certificateCodec,
  type SignedState,
  STATE_PERIOD_MS,
  stateDigest,
} from "@/extras/ethereum/certificates/format";
import { createVoteCheck, votesOfSeats } from "@/extras/ethereum/certificates/signatures";
import { bytesOf, quantity } from "@/extras/ethereum/rpc/params";
import { type CurrentSetDeps, createCurrentSet, defaultAgeMs } from "@/extras/sdk/currentSet";
import { createShared } from "@/extras/sdk/turns";
import type { RoundtableError } from "@/lib/client/error";
import { notProven, stale } from "@/lib/client/refusals";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { fields, orNull } from "@/lib/protocol/lightClient/forms";
import { type Ask, dataForm, quantityForm } from "./gateway";
import { type ProvenBlock, proveHeader } from "./proofs";

export interface CertifiedDeps extends CurrentSetDeps {
  readonly ask: Ask;
  readonly chainId: number;
  /** Null for the default. */
  readonly stateAgeMaxMs: number | null;
}

/** `newest` and `latest` wait for a recent certificate of at least the block `least`. They throw `stale` or `not-proven`. */
export interface Certified {
  newest(least: number): Promise<ProvenBlock>;
  /** Also waits until the certificate covers the gateway's newest block. */
  latest(least: number): Promise<ProvenBlock>;
  /** The hash of the validator set that has signed the newest certificate. */
  signers(): ChainConfig["setHash"] | undefined;
}

/** A running table has certified a new block after this time. */
const USUAL_WAIT_MS = 2 * STATE_PERIOD_MS;
/** Between two requests for the certificate: during the usual wait, and after it. */
const POLL_MS = { first: 200, later: 1_000 };

export function createCertified(deps: CertifiedDeps): Certified {
  const { ask, table, timeoutMs, onRetry } = deps;
  const follower = followCertificates(deps);
  const params = () => (follower.known()?.set ?? table).params;
  // After a change of the set, the new validators need a table block or two for their first certificate.
  const handoverMs = () => USUAL_WAIT_MS + 2 * params().roundMs;

  function covering(number: number): ProvenBlock | RoundtableError {
    const known = follower.known();
    if (known === null) return stale("the gateway has no state certificate yet; check that a quorum is executing");
    const ageMaxMs = deps.stateAgeMaxMs ?? defaultAgeMs(params());
    const ageMs = Date.now() - known.state.timestampMs;
    if (ageMs > ageMaxMs || -ageMs > ageMaxMs + params().maxDriftMs)
      return stale(
        `the newest state certificate is ${Math.round(ageMs / 1_000)} s old, want at most ${ageMaxMs / 1_000} s; ` +
          "check that a quorum is executing and that this computer's clock is right",
      );
    if (known.block.number < number)
      return stale(`the newest state certificate is of block ${known.block.number}, want block ${number} or later`);
    return known.block;
  }

  async function wait(least: number, wanted = least): Promise<ProvenBlock> {
    const startMs = Date.now();
    for (let number = wanted; ; ) {
      const shortfall = await follower.refresh();
      const found = shortfall ?? covering(number);
      if (!(found instanceof Error)) return found;
      const waitedMs = Date.now() - startMs;
      if (waitedMs >= (shortfall === null ? timeoutMs : Math.min(timeoutMs, handoverMs()))) throw found;
      const isLate = waitedMs >= USUAL_WAIT_MS;
      if (isLate) onRetry?.(found);
      // If a table enters idle mode just after an empty block, that block's certificate follows only a minute later.
      if (isLate && number > least && (await ask(isEmpty, "eth_getBlockByNumber", quantity(number), false))) number--;
      // All waiting reads wake together, so that they share one request.
      const pollMs = isLate ? POLL_MS.later : POLL_MS.first;
      await deps.transport.pause(pollMs - (Date.now() % pollMs));
    }
  }

  return {
    newest: wait,
    signers: () => follower.known()?.set.setHash,
    async latest(least) {
      const wanted = Math.max(least, Number(await ask(quantityForm, "eth_blockNumber")));
      const found = covering(wanted);
      return found instanceof Error ? wait(least, wanted) : found;
    },
  };
}

function isEmpty(block: unknown): boolean {
  const { transactions, withdrawals } = Object(block);
  return transactions?.length === 0 && withdrawals?.length === 0;
}

const responseForm = orNull(fields({ certificate: dataForm, header: dataForm }));

export function followCertificates(deps: CertifiedDeps) {
  const { ask, table, chainId } = deps;
  const currentSet = createCurrentSet({ ...deps, headAgeMaxMs: deps.headAgeMaxMs ?? deps.stateAgeMaxMs });
  const checkVote = createVoteCheck(table.networkId);
  let known: { readonly state: SignedState; readonly block: ProvenBlock; readonly set: ChainConfig } | null = null;
  const share = createShared<RoundtableError | null>();

  function shortfallOf(certificate: Certificate, { validators, q }: ChainConfig): RoundtableError | null {
    const digest = stateDigest(table.networkId, certificate.state);
    const seats = validators.map(({ signingKey }) => signingKey);
    let valid = 0;
    for (const vote of votesOfSeats(certificate, seats)) if (checkVote(digest, vote) && ++valid === q) return null;
    return notProven(`the state certificate has ${valid} valid votes of the current validators, want ${q}`);
  }

  async function refresh(): Promise<RoundtableError | null> {
    const response = await ask(responseForm, "roundtable_getCertificate");
    if (response === null) return null;
    const certificate = certificateCodec.decode(bytesOf(response.certificate));
    if (!certificate.ok) throw notProven(certificate.error.detail);
    const { state } = certificate.value;
    const set = await currentSet();
    // A former set could have signed any height, and must not outrank the current one.
    if (known?.set.setHash !== set.setHash) known = null;
    if (known !== null && state.tableHeight <= known.state.tableHeight) return null;
    const shortfall = shortfallOf(certificate.value, set);
    if (shortfall === null) known = { state, set, block: proveHeader(response.header, state.blockHash, chainId) };
    return shortfall;
  }

  return {
    known: () => known,
    /** Resolves to an error if the gateway's certificate lacks votes, as it briefly does around a change of the set. */
    refresh: () => share(refresh),
  };
}
