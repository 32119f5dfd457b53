/**
 * Copies the final blocks of an observer into the archive, in order and each once. It is woken when a block becomes
 * final, and goes on where it stopped after a failure. The follower verifies certificates that the observer has not verified,
 * so the archive has only valid ones. If the database loses blocks, the archive's tip moves back and the follower copies
 * them again. If the observer starts at a later block than the archive needs, an empty archive starts there too, and any
 * other archive waits and reports the gap.
 */
import { DatabaseFailure } from "@/extras/postgres/client/health";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import type { KeptStart, StoredBlock } from "@/lib/protocol/chain/proof";
import type { MessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { isProven } from "@/lib/validator/runtime/serve";
import { type ArchivableBlock, Contradiction, Gap, type TableArchive } from "./archive/archive";
import { setsFrom } from "./archive/sets";

export interface FollowerDeps {
  readonly archive: TableArchive;
  /** The observer's final blocks from a height on; none beyond its last. */
  readonly blocksFrom: (from: Height) => Promise<readonly StoredBlock[]>;
  /** The height of the last block that the follower was woken for. Knowing it saves asking for the next one in vain. */
  readonly announced?: () => Height;
  /** Where the observer's blocks start, if that is above a height; else null. */
  readonly startAbove: (height: Height) => Promise<KeptStart | null>;
  readonly verifier: MessageVerifier;
  /** The archive has started at an anchor. */
  readonly onAnchor: (first: Height) => void;
  readonly onBlock: (block: ArchivableBlock) => void;
  /**
   * The archive has another block of a height that is final here, or a block cannot be copied for now. The archive logs
   * faults of its database itself, so they are not reported here.
   */
  readonly onError: (error: Error, willRetry: boolean) => void;
  /** False while no blocks are expected. The follower then makes no queries until it is woken. */
  readonly isActive: () => boolean;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

export interface Follower {
  /** There may be new blocks. */
  wake(): void;
  close(): void;
}

/** An idle table makes a block a minute, so the follower also looks this often whether the archive still has its blocks. */
const CHECK_MS = 2_000;
const RETRY_MS = 1_000;

export function createFollower(deps: FollowerDeps): Follower {
  let state: "idle" | "copying" | "closed" = "idle";
  let isWoken = false;
  let stopWaiting = (): void => {};
  let lastError: Error | null = null;

  const isCopying = (): boolean => state === "copying";

  /** @param first what to do before copying */
  async function run(first?: () => Promise<void>): Promise<void> {
    isWoken = true;
    if (state !== "idle") return;
    state = "copying";
    stopWaiting();
    try {
      await first?.();
      while (isWoken && isCopying()) {
        isWoken = false;
        if (await copyRange(deps, isCopying)) isWoken = true;
      }
      lastError = null;
    } catch (error) {
      onError(error as Error);
    }
    if (!isCopying()) return;
    state = "idle";
    if (lastError !== null || deps.isActive())
      stopWaiting = deps.after(lastError === null ? CHECK_MS : RETRY_MS, () => void run(deps.archive.check));
  }

  function onError(error: Error): void {
    const willRetry = !(error instanceof Contradiction);
    // A fault that stays for a while is reported once.
    const isNews = state !== "closed" && error.message !== lastError?.message && !(error instanceof DatabaseFailure);
    lastError = error;
    if (!willRetry) state = "closed";
    if (isNews) deps.onError(error, willRetry);
  }

  return {
    wake() {
      // A failing database is tried once a second, however many blocks become final meanwhile.
      if (state === "idle" && lastError instanceof DatabaseFailure) return;
      void run();
    },
    close() {
      state = "closed";
      stopWaiting();
    },
  };
}

/** False if there is nothing more to copy. */
async function copyRange(deps: FollowerDeps, isWanted: () => boolean): Promise<boolean> {
  const { archive, blocksFrom, verifier, onBlock } = deps;
  const from = archive.tip.height + 1;
  const blocks = await blocksFrom(from);
  if (blocks[0]?.header.height !== from) return isWanted() && startLater(deps, from);
  for (const block of blocks) {
    // The tip has moved back, or has jumped past a hole that is filled now.
    if (block.header.height !== archive.tip.height + 1) return archive.tip.height + 1 !== from;
    const whole = await archivable(block, archive.config, verifier);
    if (!isWanted()) return false;
    await archive.stage(whole);
    onBlock(whole);
  }
  return archive.tip.height !== deps.announced?.();
}

/** False unless the observer lacks the block at `from` and has later ones. @throws Gap */
async function startLater(deps: FollowerDeps, from: Height): Promise<boolean> {
  const { archive, startAbove, verifier, onAnchor, onBlock } = deps;
  const start = await startAbove(from);
  if (start === null) return false;
  if (archive.tip.height + 1 !== from) return true;
  if (from > 1) throw new Gap(from, start.block.header.height);
  const block = await archivable(start.block, setsFrom(archive.config, start.steps).config, verifier);
  await archive.startAt({ ...start, block });
  if (archive.first > 1) onAnchor(archive.first);
  if (archive.first === block.header.height) onBlock(block);
  return true;
}

/** @param table with the validators that decided the block */
async function archivable(block: StoredBlock, table: ChainConfig, verifier: MessageVerifier): Promise<ArchivableBlock> {
  const { header, blockId, txIds, body, certificate } = block;
  if (body === null) throw new Error(`the observer returned block ${block.header.height} without its transactions`);
  const isCertified = await isProven(block, verifier, { table, sets: [] });
  return { header, blockId, txIds, body, certificate: isCertified ? certificate : null };
}
