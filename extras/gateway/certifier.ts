/**
 * Adds the certificates that the archive lacks. A peer may leave them out of a range (P22), and without one in every 16
 * blocks the gateway can give no proof there and its streams stop. The observer fetches them from other peers. The whole
 * archive is checked once after the start, and then what is added to it.
 */
import { doubled } from "@/lib/base/doubled";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Height } from "@/lib/protocol/chain/ids";
import { PROOF_BLOCKS_MAX } from "@/lib/validator/machine/sync/proof";
import type { ArchivableBlock, TableArchive } from "./archive/archive";

export interface CertifierDeps {
  readonly archive: TableArchive;
  /** The observer's verified certificate of a height. Reading it makes the observer fetch what proves that height. */
  readonly certificateAt: (height: Height) => Promise<FinalityCertificate | null>;
  /** No peer has a certificate that proves this block. Called once, until another block is the first such one. */
  readonly onUnproven: (height: Height) => void;
  /** False while the table has no observer: nothing can be fetched then. */
  readonly isActive: () => boolean;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

export interface Certifier {
  /** Call with each block that was added to the archive. */
  onBlock(block: ArchivableBlock): void;
  close(): void;
}

/** Heights searched by one query, so that no query takes long. */
const SEARCHED_MAX = 20_000;
const PAUSE_MIN_MS = 500;
/** The pause between two passes doubles up to this. Passes never end: another gateway may write to the same database. */
const PAUSE_MAX_MS = 30_000;

export function createCertifier(deps: CertifierDeps): Certifier {
  const { archive } = deps;
  /** All blocks below this height can be proven. */
  let provenUntil: Height = 1;
  /** The lowest height that blocks added without a certificate since the last pass began can have left unproven. */
  let doubtedFrom = Number.POSITIVE_INFINITY;
  let reported: Height | null = null;
  let pauseMs = PAUSE_MIN_MS;
  let state: "waiting" | "passing" | "closed" = "waiting";
  let stopWaiting = deps.after(pauseMs, run);

  async function pass(): Promise<void> {
    if (!deps.isActive()) return;
    // The newest blocks may still be proven by the next ones.
    const end = archive.tip.height - PROOF_BLOCKS_MAX + 2;
    let unproven: Height | null = null;
    for (let from = provenUntil; from < end && state === "passing"; ) {
      const until = Math.min(end, from + SEARCHED_MAX);
      const height = await archive.firstUnproven({ from, until });
      const certified = height === null ? null : await certify(deps, height);
      if (certified === null) unproven ??= height;
      from = height === null ? until : (certified ?? height + PROOF_BLOCKS_MAX - 1) + 1;
      provenUntil = unproven ?? from;
    }
    if (unproven !== null && unproven !== reported && state === "passing") deps.onUnproven(unproven);
    reported = unproven;
  }

  function run(): void {
    state = "passing";
    provenUntil = Math.max(archive.first, Math.min(provenUntil, doubtedFrom));
    doubtedFrom = Number.POSITIVE_INFINITY;
    // The follower meets and reports the same faults of the database and the observer. The next pass is the retry.
    void pass()
      .catch(() => undefined)
      .then(() => {
        if (state === "closed") return;
        state = "waiting";
        wait(Number.isFinite(doubtedFrom) ? PAUSE_MIN_MS : doubled(pauseMs, PAUSE_MAX_MS));
      });
  }

  function wait(delayMs: number): void {
    stopWaiting();
    pauseMs = delayMs;
    stopWaiting = deps.after(delayMs, run);
  }

  return {
    onBlock({ header, certificate }) {
      if (certificate !== null) return;
      doubtedFrom = Math.min(doubtedFrom, header.height - PROOF_BLOCKS_MAX + 1);
      if (state === "waiting" && pauseMs > PAUSE_MIN_MS) wait(PAUSE_MIN_MS);
    },
    close() {
      state = "closed";
      stopWaiting();
    },
  };
}

/** Stores the first certificate that proves the block at `from`, and returns its height; null if the observer gets none. */
async function certify({ archive, certificateAt }: CertifierDeps, from: Height): Promise<Height | null> {
  for (let height = from; height < from + PROOF_BLOCKS_MAX; height++) {
    const certificate = await certificateAt(height);
    if (certificate === null) continue;
    await archive.certify(certificate);
    return height;
  }
  return null;
}
