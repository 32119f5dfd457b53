/**
 * Hosts one validator for a page: opens the seat, takes part in founding, runs the validator, answers questions. The
 * platform's clock, ports and stores are parameters.
 */

import { equalBytes } from "@/lib/base/bytes";
import type { Port } from "@/lib/network/meshPort";
import { validateCheckpoint } from "@/lib/protocol/chain/checkpoint";
import { type ChainConfig, openChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { SharedChecks } from "@/lib/protocol/chain/sharedChecks";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { ascii } from "@/lib/protocol/crypto/hash";
import { createVerifier, type Verifier } from "@/lib/protocol/crypto/verifier";
import type { ActiveFault, Delay } from "@/lib/trace/fault";
import { emptyView } from "@/lib/trace/reduce";
import type { Asked, FromNode, ToNode } from "@/lib/validator/port/port";
import { createTracer, type Tracer } from "@/lib/validator/recording/tracer";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import type { Clock } from "@/lib/validator/runtime/timers";
import { StorageError } from "@/lib/validator/storage/store";
import { type Batches, createBatches } from "./batches";
import { waitBeforeSigningMs } from "./founding";
import { type Defer, gather } from "./gather";
import { type IdentityPlatform, type Opened, openIdentity, publicKeysOf } from "./identity";
import type { Instruments } from "./instruments";
import type { LateCurve } from "./lateCurve";
import { createLinks, type Links, type OpenMesh } from "./links";
import { createLobby, type Introducer, type Lobby } from "./lobby";
import { respondTo } from "./responses";
import { begin, close, createSupervisor, restart, type Supervisor, setPaused } from "./supervisor";
import { createTicker, type Ticker } from "./ticker";

export interface Platform extends Omit<IdentityPlatform, "warn" | "pause"> {
  readonly clock: Clock;
  readonly post: (message: FromNode) => void;
  readonly defer: Defer;
  readonly openMesh: (port: Port) => OpenMesh;
  readonly instruments?: Instruments | undefined;
  /** Default: WebCrypto. */
  readonly verifier?: Verifier;
  /** Default: noble. */
  readonly curve?: LateCurve;
  /** Set if other validators run in the same thread. */
  readonly sharedChecks?: SharedChecks;
  /** True in a Node process, which has no page that shows or replays the trace. */
  readonly isHeadless?: boolean;
  /** True in a devnet, whose validators accept lies, and show failures as tabs do (P44). */
  readonly isDevnet?: boolean;
  readonly delay?: Delay | undefined;
  readonly earlierFaults?: readonly ActiveFault[] | undefined;
}

interface Host {
  readonly platform: Platform;
  readonly tracer: Tracer;
  readonly batches: Batches;
  readonly links: Links;
  readonly opened: Opened;
  readonly lobby: Lobby;
  readonly pinned: PinnedGenesis | undefined;
  readonly supervisor: Supervisor;
  readonly respond: (response: Responded) => void;
  /** Resolves when every signed genesis received so far has been checked. */
  taken: Promise<void>;
  readonly ticker: Ticker;
}

type Responded = Extract<FromNode, { type: "responses" }>["responses"][number];

/** Between attempts to open a store that is locked, or whose disk is full. */
const OPEN_AGAIN_MS = 500;

/** Opens the seat and returns what handles the page's further messages. */
export async function createHost(
  open: Extract<ToNode, { type: "open" }>,
  platform: Platform,
): Promise<(message: ToNode) => Promise<void>> {
  const opened = await openIdentity(open.roomCode, open.storeRequest, {
    ...platform,
    warn: (warning) => platform.post({ type: "warning", warning }),
    pause: () => new Promise((resolve) => platform.clock.schedule(OPEN_AGAIN_MS, resolve)),
  });
  const verifier = platform.verifier ?? createVerifier(platform.subtle);
  const wallMs = () => platform.clock.now().wallMs;
  const tracer = createTracer(emptyView(null, null, { height: 0, id: "" as BlockId }), wallMs);
  const { clock, post } = platform;
  const ticker = tickerOf(clock, () => host);
  const links = createLinks(
    heardBy(ticker, platform.openMesh(open.mesh)),
    tracer,
    (record) => void take(host, record, "peer"),
    platform.isDevnet,
    ticker.isSlow,
    // Only a devnet's gateway has a delay.
    platform.isDevnet || platform.delay !== undefined,
  );
  const host: Host = {
    platform,
    tracer,
    batches: createBatches(tracer, clock, platform.defer, post, platform.isHeadless),
    links,
    opened,
    lobby: createLobby(open, opened, verifier, wallMs),
    pinned: open.pinned,
    supervisor: createSupervisor({
      opened,
      name: open.name ?? "",
      checkpoint: open.checkpoint ?? null,
      inOrder: open.inOrder ?? false,
      // An archive reads every block from this store, and may be any number of blocks behind.
      keep: open.inOrder ? undefined : open.keep,
      submitter: open.submitter,
      createInjector: platform.instruments?.createFaultInjector,
      createRecorder: platform.isHeadless ? undefined : platform.instruments?.createRecorder,
      mayLie: platform.isDevnet ?? false,
      delay: platform.delay,
      earlierFaults: platform.earlierFaults,
      alwaysSkips: platform.isHeadless === true && !platform.isDevnet,
      messageVerifier: createMessageVerifier(verifier, platform.curve?.current, platform.sharedChecks),
      clock,
      tracer,
      links,
      post,
    }),
    respond: gather<Responded>(platform.defer, (responses) => post({ type: "responses", responses })),
    taken: Promise.resolve(),
    ticker,
  };
  ticker.start();
  const { signedGenesis, identity } = opened.image;
  tracer.record({
    type: "mode",
    mode: opened.why === null ? { type: "waiting" } : { type: "observing", why: opened.why },
  });
  post({
    type: "opened",
    ...publicKeysOf(opened),
    purpose: identity.purpose,
    why: opened.why,
    signedGenesis,
    durable: opened.durable,
    isKeyReadable: opened.isKeyReadable ?? false,
  });
  void opened.seatFree?.then(() => post({ type: "seatFree" }));
  if (signedGenesis !== null) {
    host.taken = resume(host, signedGenesis);
    await host.taken;
  }
  return (message) => onMessage(host, message);
}

const tickerOf = (clock: Clock, host: () => Host): Ticker =>
  createTicker(
    clock,
    () => keepAlive(host()),
    () => host().supervisor.running?.runner.node.core.current.phase.inIdleMode === true,
  );

const heardBy =
  (ticker: Ticker, openMesh: OpenMesh): OpenMesh =>
  (onMessage) =>
    openMesh((message) => {
      ticker.hear(message);
      onMessage(message);
    });

function keepAlive(host: Host): void {
  host.links.onTick();
  host.tracer.review();
  if (host.tracer.view.tip.height > 0) host.platform.curve?.load?.();
}

async function onMessage(host: Host, message: ToNode): Promise<void> {
  const { opened, supervisor, batches } = host;
  switch (message.type) {
    case "open":
      return;
    case "signPresence":
      return signPresence(host, message);
    case "draft":
      return onGenesisDraft(host, message);
    case "genesis":
      return take(host, message.record, "page");
    case "pause":
    case "resume":
      return setPaused(supervisor, message.type === "pause");
    case "exitIdle":
      return supervisor.running?.runner.exitIdle();
    case "turnedAway":
      return supervisor.running?.runner.turnedAway(message.atMs);
    case "visible":
      host.ticker.visible(message.visible);
      return batches.visible(message.visible);
    case "drawn":
      return batches.drawn();
    case "watch":
      return batches.watch(message.types);
    case "restart":
      return restart(supervisor);
    case "toExecutors":
      return supervisor.running?.runner.executor.send(message.peers, message.bytes);
    case "bridgeMessage":
      return supervisor.running?.runner.executor.submit(message);
    case "executed":
      supervisor.progress = message.progress;
      return supervisor.running?.runner.executor.report(message.progress);
    case "witness":
      return host.tracer.record(message.fact);
    case "ask":
      await Promise.all(message.asked.map((asked) => reply(host, asked)));
      return;
    case "close":
      host.ticker.stop();
      await close(supervisor);
      batches.close();
      return opened.release();
  }
}

async function reply(host: Host, { id, question }: Asked): Promise<void> {
  const { supervisor, tracer, respond } = host;
  const { running, injector } = supervisor;
  try {
    const own = { tracer, injector, keys: host.opened.keys, writeRecording: host.platform.instruments?.writeRecording };
    respond({ id, response: await respondTo(question, running && { ...own, runner: running.runner }) });
  } catch (error) {
    // A store that a restart has closed fails like one that is lost. The next run responds, if the restart succeeds.
    if (!running?.isStoreClosed || !(error instanceof StorageError)) throw error;
    await supervisor.inTurn(async () => undefined);
    if (supervisor.running !== running) return reply(host, { id, question });
    respond({ id, response: { type: "error", code: "not-started", detail: "the validator cannot open its store" } });
  }
}

async function onGenesisDraft(host: Host, { genesis, attempt }: Extract<ToNode, { type: "draft" }>): Promise<void> {
  const { platform, lobby, supervisor, pinned } = host;
  const waitMs = pinned === undefined ? 0 : waitBeforeSigningMs(pinned, attempt, platform.clock.now().wallMs);
  if (waitMs > 0) await new Promise<void>((resolve) => platform.clock.schedule(waitMs, resolve));
  if (supervisor.isClosed) return;
  // A seat that has started refuses later drafts and answers with its signed genesis (P25).
  if (supervisor.running !== null) return announce(host);
  const acknowledged = await lobby.acknowledge(genesis, attempt);
  if (acknowledged.ok) platform.post({ type: "acknowledged", attempt, ...acknowledged.value });
  else
    platform.post({ type: "refused", what: "draft", code: acknowledged.error.code, detail: acknowledged.error.detail });
}

/**
 * Starts with a signed genesis, from the server or a peer, if its signatures hold. Records that arrive together are
 * checked one after another, so that a false one does not displace a true one.
 */
function take(host: Host, record: SignedGenesis, introducedBy: Introducer): Promise<void> {
  host.taken = host.taken.then(async () => {
    if (host.supervisor.running !== null) return;
    const taken = await host.lobby.take(record, introducedBy);
    if (taken.ok) await start(host, taken.value, record, false);
    else refuse(host, taken.error);
  });
  return host.taken;
}

async function resume(host: Host, signedGenesis: SignedGenesis): Promise<void> {
  const table = openChainConfig(signedGenesis.genesis);
  const error = table.ok
    ? (host.lobby.validateTable(table.value, "store") ?? (await validateChain(host)))
    : table.error;
  if (table.ok && error === undefined) await start(host, table.value, signedGenesis, true);
  else if (error !== undefined) refuse(host, error);
}

/** P34: whether the stored chain is not the one of the invitation. */
async function validateChain({ opened, supervisor }: Host): Promise<Rejection | undefined> {
  const { checkpoint } = supervisor.deps;
  const stored = checkpoint === null ? null : await opened.store.block(checkpoint.height);
  return stored === null ? undefined : validateCheckpoint(checkpoint, stored.header.height, stored.blockId);
}

function refuse({ platform }: Host, { action, code, detail }: Rejection): void {
  if (action === "reject") platform.post({ type: "refused", what: "genesis", code, detail });
}

async function start(host: Host, table: ChainConfig, signedGenesis: SignedGenesis, restarted: boolean): Promise<void> {
  await begin(host.supervisor, table, signedGenesis, restarted);
  announce(host);
}

function announce({ supervisor: { running }, platform }: Host): void {
  if (running === null) return;
  const { table, signedGenesis, runner } = running;
  platform.post({ type: "started", record: signedGenesis, networkId: table.networkId, seat: runner.node.core.seat });
}

const PRESENCE_TAG = ascii("rt/presence/v1");

/** Signs a presence with the seat's key. Other bytes get no response, so that the page cannot have a vote signed. */
async function signPresence(
  { opened: { keys }, platform }: Host,
  { id, bytes }: Extract<ToNode, { type: "signPresence" }>,
): Promise<void> {
  if (keys === null || !equalBytes(bytes.slice(0, PRESENCE_TAG.length), PRESENCE_TAG)) return;
  platform.post({ type: "presenceSigned", id, signature: await keys.signing.sign(bytes) });
}
