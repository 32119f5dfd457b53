/**
 * Keeps one table's part of the archive open and filled (follower.ts). The blocks come from the table's observer, and in
 * a shared archive also from the other gateways, so that all gateways answer alike.
 */

import { createListeners, type Listeners } from "@/lib/base/listeners";
import { messageOf } from "@/lib/base/messageOf";
import { NodeError } from "@/lib/client/nodeError";
import { eraOf } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { LOST_BRANCH, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import { UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import type { ArchivableBlock, Archive, TableArchive } from "./archive/archive";
import { BODIES_KEPT } from "./archivedBodies";
import { type Certifier, createCertifier } from "./certifier";
import { createFollower, type Follower } from "./follower";
import type { Observer } from "./observer";

export interface ArchivingDeps {
  readonly observer: Observer;
  readonly archive: Archive;
  /** Whether other gateways write into the same archive. */
  readonly isShared: boolean;
  /** Whether an earlier run has found the table halted. Nothing is added to its archive then. */
  readonly wasHalted: boolean;
  /** Whether that run has halted because a revival has given up blocks of the archive. */
  readonly wasLost?: boolean;
  /** Reports what the gateway gets over, or has to live with, as a code and a sentence. */
  readonly warn: (code: string, detail: string) => void;
}

export interface Archiving {
  readonly deps: ArchivingDeps;
  /** Told of each block once reads of the archive see it. */
  readonly grown: Listeners<ArchivableBlock>;
  /** Told the reason when the table is found halted. */
  readonly halts: Listeners<string>;
  archive: TableArchive | null;
  follower: Follower | null;
  certifier: Certifier | null;
  /** The height of the observer's latest `final` event. */
  announced: Height;
  /** The archive's height when it was opened, or when the observer's latest session started. */
  inherited: Height;
  /** Why the archive can't be opened or written at present. */
  error: string | null;
  /** Two final blocks of one height are known (P24). */
  isHalted: boolean;
  /** The table is halted because a revival has given up blocks of the archive (P43). */
  isLost: boolean;
  isClosed: boolean;
}

/** The archive follows within milliseconds, unless it is in trouble. */
const ARCHIVED_MS = 3_000;
const REOPEN_MS = 2_000;
/** Blocks of other gateways that are read at once. */
const TAKEN_MAX = 64;

export const createArchiving = (deps: ArchivingDeps): Archiving => ({
  deps,
  grown: createListeners((error) => deps.warn("listener", String(error))),
  halts: createListeners((error) => deps.warn("listener", String(error))),
  archive: null,
  follower: null,
  certifier: null,
  announced: 0,
  inherited: 0,
  error: null,
  isHalted: deps.wasHalted,
  isLost: deps.wasLost === true,
  isClosed: false,
});

/** Resolves after the first try. If that fails, further tries follow until one succeeds. */
export async function startArchiving(archiving: Archiving, signedGenesis: SignedGenesis): Promise<void> {
  const { archive, warn, wasHalted } = archiving.deps;
  try {
    archiving.archive = await archive.open(signedGenesis);
  } catch (error) {
    const detail = messageOf(error);
    if (detail !== archiving.error) warn("archive", detail);
    archiving.error = detail;
    setTimeout(() => void (archiving.isClosed || startArchiving(archiving, signedGenesis)), REOPEN_MS).unref();
    return;
  }
  archiving.error = null;
  archiving.inherited = archiving.archive.tip.height;
  if (archiving.isClosed || wasHalted) return;
  archiving.certifier = certifierOf(archiving, archiving.archive);
  archiving.follower = followerOf(archiving, archiving.archive);
  archiving.follower.wake();
}

/** The observer has started from its store, which lacks the blocks that an earlier session had not written. */
export function onSession(archiving: Archiving): void {
  archiving.inherited = archiving.archive?.tip.height ?? 0;
  archiving.follower?.wake();
}

export function halt(archiving: Archiving, reason: string): void {
  archiving.isHalted = true;
  archiving.isLost ||= reason.startsWith(LOST_BRANCH);
  if (archiving.isLost) archiving.follower?.close();
  // After a restart nothing is added to the archive of a halted table, so a lost backlog would stay lost.
  void archiving.archive?.flush();
  archiving.halts.emit(reason);
}

/**
 * P24: after a crash the archive can have blocks that the observer had not stored. The observer finalizes those heights again
 * and cannot notice a fork there, so its blocks are compared with the archive's.
 */
export function onFinal(archiving: Archiving, { height, id }: { readonly height: Height; readonly id: string }): void {
  const { archive, inherited, deps } = archiving;
  archiving.announced = height;
  archiving.follower?.wake();
  if (height > inherited || height <= inherited - UNSTORED_MAX) return;
  // If the read fails, the follower still compares the parent of the next block.
  archive?.heads(height, 1).then(
    ([head]) => {
      if (head === undefined || head.blockId === id || archiving.isHalted) return;
      archiving.follower?.close();
      const reason = `got block ${id} at height ${height}, the archive has ${head.blockId}`;
      haltAtContradiction(archiving, archive, reason);
      deps.warn("halted", reason);
    },
    () => undefined,
  );
}

function followerOf(archiving: Archiving, archive: TableArchive): Follower {
  const { observer, isShared, warn } = archiving.deps;
  let [tipAtRead, lastLost] = [0, 0];

  /** The observer has passed this block and has not skipped it, so only the archive had its body. */
  function reportLost(height: Height): void {
    const advice = "if all peers have pruned, restore a backup";
    if (height !== lastLost) warn("archive", `the archive has lost block ${height}, and waits for a peer; ${advice}`);
    lastLost = height;
  }

  return createFollower({
    archive,
    async blocksFrom(from) {
      tipAtRead = observer.view().tip.height;
      const own = observer.isRunning() ? await blocksOfObserver(observer, from) : [];
      return own.length === 0 && isShared ? blocksOfOthers(archive, from) : own;
    },
    // In a shared archive other gateways may have written further.
    announced: () => (isShared ? 0 : archiving.announced),
    async startAbove(height) {
      if (!observer.isRunning() || observer.view().tip.height <= height) return null;
      const { start } = await observer.ask({ type: "keptStart" });
      if (start !== null && start.block.header.height > height) return start;
      if (height < tipAtRead - BODIES_KEPT) reportLost(height);
      return null;
    },
    onAnchor: (first) => warn("pruned", `the archive starts at height ${first}, because no peer has the older blocks`),
    verifier: createMessageVerifier(createVerifier(crypto.subtle)),
    onBlock(block) {
      archiving.error = null;
      archiving.certifier?.onBlock(block);
      archiving.grown.emit(block);
    },
    onError(error, willRetry) {
      if (willRetry) archiving.error = error.message;
      else haltAtContradiction(archiving, archive, error.message);
      warn(willRetry ? "archive" : "halted", error.message);
    },
    isActive: observer.isRunning,
    after,
  });
}

/** P43: if the observer's blocks are of a later era than the archive's tip, a revival explains why they do not fit. */
function haltAtContradiction(archiving: Archiving, archive: TableArchive, reason: string): void {
  const { observer, warn } = archiving.deps;
  halt(archiving, reason);
  const height = Math.max(archiving.announced, observer.view().tip.height);
  Promise.all([archive.heads(archive.tip.height, 1), observer.ask({ type: "block", height })]).then(
    ([[head], { block }]) => {
      if (!head || !block || eraOf(head.header.round) >= eraOf(block.header.round)) return;
      halt(archiving, lostBranchText(head.header.height));
      warn("halted", lostBranchText(head.header.height));
    },
    () => undefined,
  );
}

const certifierOf = ({ deps: { observer, warn } }: Archiving, archive: TableArchive): Certifier =>
  createCertifier({
    archive,
    certificateAt: async (height) => (await observer.ask({ type: "block", height })).block?.certificate ?? null,
    onUnproven: (height) => warn("not-certified", `no peer has supplied a certificate that proves block ${height} yet`),
    isActive: observer.isRunning,
    after,
  });

function after(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

/** None if the observer's history starts above this height. */
async function blocksOfObserver(observer: Observer, from: Height): Promise<readonly StoredBlock[]> {
  try {
    const { blocks } = await observer.ask({ type: "blocks", from });
    return blocks[0]?.header.height === from ? blocks : [];
  } catch (error) {
    if (error instanceof NodeError && error.code === "pruned") return [];
    throw error;
  }
}

/** The blocks from a height on that another gateway has archived; none if that height itself is missing. */
async function blocksOfOthers(archive: TableArchive, from: Height): Promise<readonly StoredBlock[]> {
  const blocks = await archive.blocks(from, TAKEN_MAX, true);
  return blocks
    .filter(({ header }, at) => header.height === from + at)
    .map((block) => ({ ...block, certified: block.certificate !== null }));
}

/** Resolves when the archive's tip has reached a height, or after {@link ARCHIVED_MS}. */
export function untilArchived(archiving: Archiving, height: Height): Promise<void> {
  const isDone = (): boolean => archiving.isHalted || (archiving.archive?.tip.height ?? 0) >= height;
  if (isDone()) return Promise.resolve();
  archiving.follower?.wake();
  return new Promise((resolve) => {
    const end = (): void => {
      stop();
      clearTimeout(timer);
      resolve();
    };
    const stop = archiving.grown.add(() => (isDone() ? end() : undefined));
    const timer = setTimeout(end, ARCHIVED_MS);
  });
}

/** Takes over the blocks that other gateways have written, and waits for that as {@link untilArchived} does. */
export async function catchUp(archiving: Archiving): Promise<void> {
  const { archive, isHalted, deps } = archiving;
  if (!deps.isShared || archive === null || isHalted) return;
  if (archive.tip.height === 0) await archive.check();
  // Reading the tip too shows whether the database still has it.
  const last = (await archive.heads(archive.tip.height, 1 + TAKEN_MAX)).at(-1);
  if (last !== undefined) await untilArchived(archiving, last.header.height);
}
