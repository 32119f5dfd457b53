/**
 * The second rules of the derivation, for parameters with `evm.rules`: an allowance of work (E11), a clock and empty blocks (E12),
 * one place for each opened transaction (E13), and the controls of a development chain (E14).
 */

import type { Execution } from "@/extras/ethereum/engine/types";
import { assert, present } from "@/lib/base/assert";
import type { EvmRules } from "@/lib/protocol/chain/evmParams";
import { clockAfter } from "./clock";
import {
  allowsBalanceControl,
  type BalanceControl,
  type Control,
  controlIn,
  type Steering,
  steer,
  UNSTEERED,
} from "./controls";
import {
  addOverrides,
  applyStep,
  candidatesOf,
  contextAfter,
  cutQueue,
  type Derivation,
  type Draft,
  decideRequests,
  executeStep,
  queuedOf,
  secondOf,
  skipQueued,
  TABLE_BLOCK_GAS_MAX,
} from "./derive";
import { requestedAddress } from "./faucet";
import { baseFeeAfter, GENESIS_BASE_FEE } from "./header";
import { recordOpened } from "./opened";
import { openedKey, type Queued } from "./records";
import { stateIn } from "./states";
import type { Clock, Pacing, Settling, TableBlock } from "./types";

type Paced = { -readonly [K in keyof Pacing]: Pacing[K] };

/** The allowance saves up this many seconds of work. Arriving payloads can overdraw it by as many. */
const BURST_SECONDS = 4;
/** Decoding a payload, hashing it and recovering its sender. */
const RECOVERY_WORK = { fixed: 8_000, perByte: 2 };
/** The system calls, the header and the write of one block, and copying the candidates to the engine. */
const STEP_WORK = { fixed: 100_000, perCandidate: 64, bytesPerUnit: 8 };
/** A step may take this much work however little allowance is left, so that a busy chain still makes full blocks. */
const STEP_WORK_MIN = 40_000_000;
/** More than the payments that fit into a block of the default size. */
const CANDIDATES_MAX = 2_048;
/** The newest transactions outlast the older ones, so that the first transaction after a flood gets its turn. */
const WAIT_MS_MAX = { older: 5_000, newest: 9_000 };
/** While the base fee is above that of block 0, an empty block follows after this time, and lowers it. */
const COOLING_MS = 1_000;
/** A step yields by itself, and arriving payloads yield after about this many milliseconds' worth. */
const PAYLOADS_PER_SLICE = 512;

export const startPacing = ({ workPerSecond }: EvmRules, clock: Clock): Pacing => ({
  ...clock,
  ...UNSTEERED,
  allowance: BURST_SECONDS * workPerSecond,
  builtAtMs: clock.nowMs,
  arrivals: [],
});

/** The timestamp of a block that is built when the clock shows `nowMs`. */
export const timestampAt = ({ nextTimestamp, offsetMs }: Steering, nowMs: number): number =>
  nextTimestamp || secondOf(nowMs + offsetMs);

/** E4 */
export function* applySecondRules(rules: EvmRules, derivation: Derivation, draft: Draft, source: TableBlock) {
  const pacing = refilled(rules, present(draft.pacing, "the pacing of the second rules"), source);
  draft.pacing = pacing;
  draft.settling = draft.bridge === null ? undefined : derivation.settlement?.begin(draft.bridge, source, pacing.nowMs);
  yield* takeArrivals(rules, derivation, draft, pacing, source);
  decideRequests(draft, { ...source, timestampMs: pacing.nowMs });
  if (!draft.settling?.isFrozen()) yield* takeSteps(rules, derivation, draft, pacing, source);
  draft.bridge = draft.settling?.end(draft.head, stateIn(draft.batch, draft.head.stateRoot)) ?? null;
  expire(draft, pacing);
  // E13: later table blocks are made by validators that have read the transaction, and would influence its execution.
  skipQueued(draft, (queued) => isOpenedIn(source, queued));
  cutQueue(draft);
  const [first, last] = [draft.queue[0]?.tableHeight ?? Number.POSITIVE_INFINITY, draft.queue.at(-1)?.tableHeight ?? 0];
  pacing.arrivals = pacing.arrivals.filter(({ tableHeight }) => tableHeight >= first && tableHeight <= last);
}

/** E11 */
function refilled({ workPerSecond }: EvmRules, before: Pacing, source: TableBlock): Paced {
  const clock = clockAfter(before, source);
  // The products stay exact, because the time is bounded first.
  const earned = Math.floor((Math.min(clock.nowMs - before.nowMs, 60_000) * workPerSecond) / 1000);
  return { ...before, ...clock, allowance: Math.min(before.allowance + earned, BURST_SECONDS * workPerSecond) };
}

function* takeArrivals(rules: EvmRules, derivation: Derivation, draft: Draft, pacing: Paced, source: TableBlock) {
  const arrived: Queued[] = [];
  for (const [at, transaction] of source.transactions.entries()) {
    const { payload, isOpened } = transaction;
    if (at % PAYLOADS_PER_SLICE === PAYLOADS_PER_SLICE - 1) yield;
    if (draft.params.faucet && requestedAddress(payload) !== null) continue;
    const control = rules.development ? controlIn(payload) : null;
    if (control !== null) {
      const refusal =
        control.type === "setBalance"
          ? setBalance(rules, derivation, draft, pacing, { ...control, source })
          : applyControl(draft, pacing, control);
      draft.controls.push({ tag: control.tag, refusal });
      continue;
    }
    const settling = !isOpened && draft.settling?.isMessage(payload) ? draft.settling : undefined;
    // Opening a payload has cost more than its recovery, and E13 needs its hash.
    if (!isOpened && !settling?.isOwed() && pacing.allowance <= -BURST_SECONDS * rules.workPerSecond) {
      const known = derivation.recall(payload);
      if (known !== null) draft.skipped.push({ transaction: known, reason: "queue-full" });
      continue;
    }
    const work = RECOVERY_WORK.fixed + RECOVERY_WORK.perByte * payload.length + (settling?.take(transaction) ?? 0);
    pacing.allowance = Math.max(
      pacing.allowance - work,
      Math.min(pacing.allowance, -BURST_SECONDS * rules.workPerSecond),
    );
    const queued = settling ? null : queuedOf(derivation, source, at);
    if (queued === null) continue;
    if (derivation.mayHaveOpened && draft.batch.get("hashes", openedKey(queued.hash)) !== undefined) {
      draft.skipped.push({ transaction: queued, reason: "opened-before" });
      continue;
    }
    derivation.mayHaveOpened ||= isOpened === true;
    if (isOpened) draft.opened = recordOpened(draft.batch, draft.opened, queued.hash, source.height);
    arrived.push(queued);
  }
  if (arrived.length === 0) return;
  draft.queue = draft.queue.concat(arrived);
  pacing.arrivals = [...pacing.arrivals, { tableHeight: source.height, atMs: pacing.nowMs }];
}

/** E14. Returns the reason for which the control changes nothing, or null. */
function applyControl(draft: Draft, pacing: Paced, control: Control): string | null {
  const steered = steer(pacing, control, pacing.nowMs, draft.head.timestamp);
  if (typeof steered === "string") return steered;
  Object.assign(pacing, steered);
  return null;
}

/** E14. The block has its parent's timestamp, so a timestamp that a developer has set is kept for the developer's block. */
function setBalance(
  { workPerSecond }: EvmRules,
  derivation: Derivation,
  draft: Draft,
  pacing: Paced,
  { address, balance, source }: BalanceControl & { readonly source: TableBlock },
): string | null {
  if (!allowsBalanceControl(draft.params)) return "this chain does not allow setting a balance";
  if (pacing.allowance <= -BURST_SECONDS * workPerSecond) return "the chain has used up its allowance; try again";
  pacing.allowance -= STEP_WORK.fixed;
  addOverrides(derivation, draft, contextAfter(draft, source, draft.head.timestamp), [{ address, balance }]);
  return null;
}

/** E6 */
function expire(draft: Draft, { arrivals, nowMs }: Paced): void {
  const waitMs = (at: number) => WAIT_MS_MAX[at === arrivals.length - 1 ? "newest" : "older"];
  const expired = arrivals.findLast(({ atMs }, at) => nowMs - atMs >= waitMs(at));
  if (expired !== undefined) skipQueued(draft, ({ tableHeight }) => tableHeight <= expired.tableHeight);
}

function* takeSteps(rules: EvmRules, derivation: Derivation, draft: Draft, pacing: Paced, source: TableBlock) {
  for (let gas = 0; gas < TABLE_BLOCK_GAS_MAX; yield) {
    const isOverdrawn = pacing.allowance <= 0;
    if (isOverdrawn && !mayOverdraw(rules, pacing)) return;
    const timestamp = timestampAt(pacing, pacing.nowMs);
    const isDue = pacing.owedBlocks > 0 || isIdle(rules, draft, pacing);
    const deposits = draft.settling?.deposits() ?? [];
    if (isOverdrawn && deposits.length === 0) return;
    const hasWork = deposits.length > 0 || draft.queue.length > 0 || draft.faucet.unpaid.length > 0;
    if (!(isDue || hasWork) || (draft.params.blockSeconds === 1 && timestamp <= draft.head.timestamp)) return;
    const workMax = isOverdrawn
      ? Math.min(rules.workPerSecond / 2, STEP_WORK_MIN)
      : Math.max(pacing.allowance, STEP_WORK_MIN);
    const parent = draft.head;
    // B3: the deposits stand at the head of the queue only during the step, so that no bound of the queue can skip them.
    if (deposits.length > 0)
      draft.queue = [...deposits.map((it) => ({ ...it, tableHeight: source.height, tableIndex: 0 })), ...draft.queue];
    const context = contextAfter(draft, source, timestamp);
    const candidates = candidatesOf(draft, isOverdrawn ? deposits.length : CANDIDATES_MAX);
    const execution = executeStep(derivation, draft, context, candidates, { keyless: rules.keyless, workMax });
    applyStep(derivation, draft, context, execution, isDue);
    if (draft.settling !== undefined) settleStep(draft, draft.settling, deposits.length, execution);
    pacing.allowance -= stepWork(candidates) + execution.work;
    gas += execution.gasUsed;
    if (draft.head === parent) continue;
    if (pacing.nextTimestamp > 0) pacing.offsetMs = 1000 * timestamp - pacing.nowMs;
    pacing.nextTimestamp = 0;
    pacing.owedBlocks = Math.max(0, pacing.owedBlocks - 1);
    pacing.builtAtMs = pacing.nowMs;
  }
}

/** B3: payloads are free, so a flood that held up the deposits could freeze the portal. It cannot overdraw more than this. */
const mayOverdraw = ({ workPerSecond }: EvmRules, { allowance, nowMs, builtAtMs }: Paced): boolean =>
  allowance >= -BURST_SECONDS * workPerSecond && nowMs - builtAtMs >= 1_000;

function settleStep(draft: Draft, settling: Settling, offered: number, { outcomes }: Execution): void {
  const included = outcomes.slice(0, offered).filter(({ type }) => type === "included").length;
  assert(included === Math.min(offered, outcomes.length), "the engine skips no deposit");
  draft.queue = draft.queue.slice(offered - included);
  if (outcomes.some(({ type }) => type === "included")) settling.onIncluded(included);
}

const stepWork = (candidates: readonly Queued[]): number =>
  candidates.reduce(
    (sum, { raw }) => sum + STEP_WORK.perCandidate + Math.floor(raw.length / STEP_WORK.bytesPerUnit),
    STEP_WORK.fixed,
  );

/** E12: whether a block is due because time has passed. A timestamp that a developer has set is kept for the developer's block. */
function isIdle({ idleSeconds }: EvmRules, { head }: Draft, { nowMs, builtAtMs, nextTimestamp }: Paced): boolean {
  if (nextTimestamp > 0) return false;
  const idleMs = nowMs - builtAtMs;
  return (
    (idleSeconds > 0 && idleMs >= 1000 * idleSeconds) || (idleMs >= COOLING_MS && baseFeeAfter(head) > GENESIS_BASE_FEE)
  );
}

const isOpenedIn = (source: TableBlock, { tableHeight, tableIndex }: Queued): boolean =>
  tableHeight === source.height && source.transactions[tableIndex]?.isOpened === true;
