/** Starts a validator runtime from its store (P16, P17), with its recorder, its faults and the watch on the disk. */

import { assert } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { type ChainConfig, isChanging } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import type { FaultInjector, Target } from "@/lib/validator/faults/faultInjector";
import { type Boot, bootNode } from "@/lib/validator/machine/boot";
import { KEEP_EVERYTHING, KEEP_WINDOW, type Retention } from "@/lib/validator/machine/state/joinState";
import { hasRecoverableSeat } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Keep, ToExecutor } from "@/lib/validator/port/port";
import type { Tracer } from "@/lib/validator/recording/tracer";
import type { Watch } from "@/lib/validator/recording/watch";
import { createExecutorPort } from "@/lib/validator/runtime/executorPort";
import type { MessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { readLog } from "@/lib/validator/runtime/readLog";
import { createRunner, type Runner } from "@/lib/validator/runtime/runner";
import { verifyStoredEvidence } from "@/lib/validator/runtime/storedEvidence";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { Link, RunnerDeps, Stop } from "@/lib/validator/runtime/validatorRuntime";
import type { BootImage, Store } from "@/lib/validator/storage/store";
import { StorageError } from "@/lib/validator/storage/store";
import { watchDisk } from "./disk";
import type { Opened } from "./identity";
import type { Instruments } from "./instruments";

export interface StartDeps {
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly store: Store;
  readonly image: BootImage;
  /** Null for an observer. */
  readonly keys: Opened["keys"];
  readonly formerVrfSecret?: RunnerDeps["formerVrfSecret"];
  readonly restarted: boolean;
  readonly fork: Boot["fork"];
  /** Before a restart the disk was reported as full. */
  readonly wasFull: boolean;
  /** Read just before it begins. */
  readonly isPaused: () => boolean;
  readonly messageVerifier: MessageVerifier;
  readonly clock: Clock;
  readonly link: Link;
  readonly toExecutor: (report: ToExecutor) => void;
  readonly tracer: Tracer;
  readonly createRecorder: Instruments["createRecorder"] | undefined;
  readonly onStop: (stop: Stop) => void;
  readonly injector: FaultInjector | undefined;
  /** Its key may sign twice. */
  readonly practice: boolean;
  readonly isOfKeyFile: boolean;
  readonly name: string;
  readonly checkpoint: Checkpoint | null;
  readonly inOrder: boolean;
  /** P44: skip silent leaders also at a table with a clearing phase. */
  readonly alwaysSkips?: boolean;
  readonly keep: Keep | undefined;
  readonly submitter: SubmitterProof | null;
  /** P32: its seat was given to somebody else. */
  readonly onReplaced: () => void;
  /** P36: it has lost memory in a set that was too small, and a restart in the present set begins the recovery of P17. */
  readonly onRecoverable: () => void;
}

/** @throws StorageError `failed` if the log on disk is not that of the tip. */
export async function startValidator(deps: StartDeps): Promise<Runner> {
  const {
    table,
    signedGenesis,
    store,
    image,
    keys,
    restarted,
    messageVerifier,
    clock,
    link,
    tracer,
    onStop,
    injector,
  } = deps;
  const size = image.tip?.header.logSize ?? 0;
  const log = await readLog(store, size);
  if (log === undefined)
    throw new StorageError("failed", `the log on disk has fewer than the expected ${size} entries`);
  const signingKey = keys === null ? null : (toHex(keys.signing.publicKey) as PublicKey);
  const newcomer = keys && { signingKey, vrfKey: toHex(keys.vrf.publicKey) as PublicKey, name: deps.name };
  const { checkpoint, inOrder } = deps;
  const about = {
    table,
    signedGenesis,
    image,
    log,
    signingKey,
    fork: deps.fork,
    isOfKeyFile: deps.isOfKeyFile,
    alwaysSkips: deps.alwaysSkips ?? false,
    submitter: deps.submitter,
    evidence: await verifyStoredEvidence(table, image, messageVerifier),
    newcomer: newcomer as Validator | null,
  };
  const retention = retentionOf(deps.keep);
  const { node, effects } = bootNode({ ...about, checkpoint, inOrder, retention, restarted }, clock.now());
  assert(node.core.seat !== null || keys === null || isChanging(table), "who has a seat's keys has the seat");
  tracer.follow(node);
  const interference = injector?.of(targetOf(node, deps.practice ? keys : null));
  const stopped = (stop: Stop): void => {
    stopWatching();
    onStop(stop);
  };
  const runner = createRunner({
    node,
    store,
    keys,
    formerVrfSecret: deps.formerVrfSecret,
    messageVerifier,
    clock,
    link,
    watch: watchSeat(deps, node),
    ...(deps.createRecorder && { recorder: deps.createRecorder(tracer.seq, tracer.isRacing) }),
    ...(table.params.evm && { executor: createExecutorPort(node, clock, deps.toExecutor) }),
    onStop: stopped,
    ...(interference && { interference }),
  });
  let { wasFull } = deps;
  const onDisk = (full: boolean, isShort: boolean): void => {
    runner.storageFull(full, isShort && deps.keep === "fit" && retention.maySkip);
    if (full !== tracer.view.storageFull || wasFull) tracer.record({ type: "storage", full });
    wasFull = false;
  };
  const stopWatching = watchDisk(
    store,
    clock,
    onDisk,
    () => node.core.current.phase.inIdleMode && !tracer.view.storageFull,
  );
  // A validator that must listen or recover first reports that mode among its first effects (P17).
  if (node.core.seat !== null && node.core.mode.type === "active")
    tracer.record({ type: "mode", mode: { type: "validating" } });
  if (deps.isPaused()) runner.pause();
  runner.begin(effects);
  return {
    ...runner,
    stop() {
      stopWatching();
      runner.stop();
    },
  };
}

/** Passes everything to the tracer, and reports when the seat is lost or can be recovered. */
function watchSeat({ tracer, onReplaced, onRecoverable }: StartDeps, node: NodeState): Watch {
  let hasLostMemory = false;
  return {
    ...tracer,
    stoodDown(reason) {
      tracer.stoodDown(reason);
      hasLostMemory = reason === "memory-lost";
      if (reason === "replaced") onReplaced();
    },
    note(note) {
      tracer.note(note);
      if (!hasLostMemory || note.type !== "seated" || !hasRecoverableSeat(node)) return;
      hasLostMemory = false;
      onRecoverable();
    },
  };
}

/** P22: which history the node may drop. */
export function retentionOf(keep: Keep | undefined): Retention {
  if (keep === undefined) return KEEP_EVERYTHING;
  if (keep === "fit") return { ...KEEP_EVERYTHING, maySkip: true };
  return keep === "recent" ? KEEP_WINDOW : { ...keep, maySkip: true };
}

const targetOf = (node: NodeState, keys: Target["keys"]): Target => ({
  node,
  networkId: node.table.networkId,
  // P28: the seat can change while the validator runs.
  get seat() {
    return node.core.seat;
  },
  keys,
});
