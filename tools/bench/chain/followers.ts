/**
 * Links two observers of one table in this process, so that one syncs from the other (P22). Both use the same runtime
 * as a tab. The link delivers bytes in a later turn of the event loop.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { bootNode } from "@/lib/validator/machine/boot";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { readLog } from "@/lib/validator/runtime/readLog";
import { createRunner, type Runner } from "@/lib/validator/runtime/runner";
import { realClock } from "@/lib/validator/runtime/testing/testNetwork";
import type { Identity, Store } from "@/lib/validator/storage/store";
import type { World } from "./signedChain";

/** Resolves when the store `behind` has reached `height`. */
export async function catchUp(world: World, full: Store, behind: Store, height: number): Promise<void> {
  const pair: Runner[] = [];
  const [told, done] = signal();
  const noted = (): void => {
    if ((pair[1]?.node.core.tip.height ?? 0) >= height) done.resolve();
  };
  for (const [i, store] of [full, behind].entries())
    pair.push(await observe(world, store, pair, 1 - i, noted, done.reject));
  for (const [i, runner] of pair.entries()) runner.linkUp(`${1 - i}` as PeerId, i === 1 ? 0 : null);
  await told;
  for (const runner of pair) runner.stop();
}

function signal() {
  let done = { resolve: (): void => {}, reject: (_: unknown): void => {} };
  const told = new Promise<void>((resolve, reject) => {
    done = { resolve, reject };
  });
  return [told, done] as const;
}

/** Starts an observer on this store, linked to the other observer of the pair. */
async function observe(
  { table, signedGenesis }: World,
  store: Store,
  pair: readonly Runner[],
  other: number,
  noted: () => void,
  failed: (why: unknown) => void,
): Promise<Runner> {
  const image = await store.boot();
  const log = present(await readLog(store, image.tip?.header.logSize ?? 0), "the log of a whole store");
  const { node, effects } = bootNode(
    { table, signedGenesis, image, log, signingKey: null, restarted: true },
    realClock.now(),
  );
  const nothing = (): void => undefined;
  const runner = createRunner({
    node,
    store,
    keys: null,
    messageVerifier: createMessageVerifier(createVerifier(globalThis.crypto.subtle)),
    clock: realClock,
    link: {
      send: (_, priority, bytes) => setImmediate(() => pair[other]?.packet(`${1 - other}` as PeerId, priority, bytes)),
      consumed: nothing,
      fault: (_, rejection) => failed(new Error(rejection.detail)),
    },
    watch: { note: noted, message: nothing, handled: nothing, stoodDown: nothing, blamed: nothing, limited: nothing },
    onStop: (stop) => failed(new Error(`a validator stopped: ${stop.type}`)),
  });
  runner.begin(effects);
  return runner;
}

export const OBSERVER: Identity = {
  roomCode: "BENCH000",
  signingKey: { type: "raw", secretKey: new Uint8Array(32) },
  vrfSecret: new Uint8Array(32),
  purpose: "observer",
  createdAtMs: 0,
};
