/**
 * What a tab holds while it has joined a table: session key, worker, signaling client, links. Opened on joining, closed
 * on leaving; joining again opens a new one.
 */

import { type Bytes, toHex } from "@/lib/base/bytes";
import { NodeError } from "@/lib/client/nodeError";
import type { Mesh } from "@/lib/network/links/mesh";
import { createSignalChecks, type SignalChecks } from "@/lib/network/signaling/checks";
import type { SessionId } from "@/lib/network/signaling/fields";
import { type Offer, signOffer } from "@/lib/network/signaling/offer";
import type { Presence } from "@/lib/network/signaling/presence";
import { SIGNAL_VERSION, signPresence } from "@/lib/network/signaling/presence";
import { createSignalingClient, type SignalingClient } from "@/lib/network/signaling/signaling";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import { generateSigningKey, signWith } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { Mode, TraceEvent } from "@/lib/trace/trace";
import type { FromNode, Keep, StoreRequest } from "@/lib/validator/port/port";
import { createLinks, type LinksDeps, type TabLinks } from "./links";
import { createNodeClient, type NodeClient, type Report, type WorkerLike } from "./node";
import type { TabPlatform } from "./platform";
import type { Self } from "./state";
import { showStorageWarning } from "./storageWarning";
import { type BatchSink, createBatchSink, type TabStore } from "./store";

export interface SessionOptions {
  readonly platform: TabPlatform;
  readonly roomCode: string;
  readonly name: string;
  /** From the link's fragment: any other network is refused. */
  readonly networkId: NetworkId | null;
  /** From there too: a block that the chain has (P34). */
  readonly checkpoint?: Checkpoint | null;
  /** Never take a seat. */
  readonly watch: boolean;
  /** Take a new seat even if this browser has one already. */
  readonly another: boolean;
  /** Watch while another tab of this browser has the seat, and take it over afterwards. */
  readonly isOnePerBrowser?: boolean;
  /** The first digits of a signing key. If its seat is stored and free, it overrides `watch` and `another`. */
  readonly keyStart?: string | undefined;
  readonly practice: boolean;
  /** Fetches every block in order, as an archive needs; else those of a long past come last (P22). */
  readonly inOrder?: boolean;
  /** For an observer: link with every validator, to hear each proposer directly. Default: with three peers. */
  readonly linksWithAll?: boolean;
  readonly keep?: Keep | undefined;
  /** P19, P42: the secret key with which an observer proves that it may submit or read. */
  readonly submitterKey?: Bytes | undefined;
  /** P36: the content of a genesis file. */
  readonly pinned?: PinnedGenesis | undefined;
  /** P36: the pinned genesis has been founded before, so no draft is signed. */
  readonly isFounded?: boolean;
  /** Join as a newcomer (P31), not as a founder. */
  readonly standIn?: boolean;
  /** Called with the links of each joining, for messages between pages. Returns what closes them. */
  readonly onLinks?: LinksDeps["onLinks"];
}

export interface ActiveSession {
  readonly store: TabStore;
  readonly node: NodeClient;
  readonly signaling: SignalingClient;
  readonly links: TabLinks;
  readonly opened: Opened;
  readonly sink: BatchSink;
  readonly session: SessionId;
  /** A new signed presence, with the network that this tab follows, if it follows one. */
  presence(): Promise<Presence>;
  /** Sends a new presence to the room and to the peers. */
  refresh(): Promise<void>;
  signOffer(next: string): Promise<Offer>;
  /** The network this tab follows; null before the table starts. */
  networkId: NetworkId | null;
  /** It refused a draft of the genesis, and would refuse the next one too (P25). */
  hasRefused: boolean;
  /** It has a genesis file, so a later draft may be acceptable after a refused one (P36). */
  readonly isPinned: boolean;
  /** As in {@link SessionOptions}. */
  readonly isFounded?: boolean | undefined;
  close(): void;
}

type Opened = Extract<FromNode, { type: "opened" }>;

/** @throws NodeError if the seat does not open. */
export async function openActiveSession(
  options: SessionOptions,
  storeRequest: StoreRequest,
  store: TabStore,
  onEvents: (events: readonly TraceEvent[]) => void,
): Promise<ActiveSession> {
  const { platform, roomCode } = options;
  const sessionKey = await generateSigningKey(platform.subtle);
  const session = toHex(sessionKey.publicKey) as SessionId;
  const { port1, port2 } = platform.openChannel?.() ?? new MessageChannel();
  const node = createNodeClient(spawn(platform));
  const { networkId } = store.getState();
  const proof = options.submitterKey && submitterProof(options.submitterKey, sessionKey.publicKey);
  const opened = await openNode(node, store, {
    type: "open",
    roomCode,
    networkId,
    checkpoint: options.checkpoint ?? null,
    inOrder: options.inOrder ?? false,
    keep: options.keep,
    submitter: proof,
    pinned: options.pinned,
    storeRequest,
    name: store.getState().name,
    mesh: port1,
  });
  const checks = createSignalChecks(platform.subtle);
  const signaling = createSignaling(options, checks);
  const nameOf = () => store.getState().name;
  const maker = createPresenceMaker({ room: roomCode, session }, nameOf, sessionKey, node, () => Date.now());
  const verifier = createVerifier(platform.subtle);
  const links = createLinks({
    room: roomCode,
    session,
    seatKey: opened.signingKey,
    sessionKey,
    proof,
    verifier,
    checks,
    signaling,
    networkId: () => store.getState().networkId,
    port: port2,
    onLinks: options.onLinks,
    linksWithAll: options.linksWithAll ?? false,
    platform,
  });
  const claim = followSeatClaim(store, links, () => void active.refresh());
  const stopFollowing = [
    claim.stop,
    followSeats(store, links),
    followRefusals(store, links.mesh, node, opened.signingKey ?? proof?.key),
  ];
  const sink = createBatchSink(store, platform.soon, () => node.post({ type: "drawn" }), onEvents);
  const active: ActiveSession = {
    store,
    node,
    signaling,
    links,
    opened,
    sink,
    session,
    networkId: null,
    hasRefused: false,
    isPinned: options.pinned !== undefined,
    isFounded: options.isFounded,
    async presence() {
      const self = claim.isReleased() ? { ...opened, signingKey: null } : opened;
      const presence = await maker.make(
        { ...self, isStandIn: isStandIn(store, options.standIn ? { type: "standIn" } : storeRequest, self) },
        active.networkId,
      );
      links.announce(presence);
      return presence;
    },
    async refresh() {
      const presence = await active.presence();
      signaling.refresh(presence);
      // The server sends it to all others, and not back to this tab.
      const { members } = store.getState();
      store.setState({ members: members.map((member) => (member.session === session ? presence : member)) });
    },
    signOffer: async (next) => signOffer(await active.presence(), next, sessionKey),
    close() {
      for (const stop of stopFollowing) stop();
      node.onReport = null;
      signaling.close();
      links.close();
      node.close();
    },
  };
  return active;
}

function submitterProof(secretKey: Bytes, sessionKey: Bytes): SubmitterProof {
  const [key, session] = [toHex(publicKeyOf(secretKey)) as PublicKey, toHex(sessionKey) as PublicKey];
  return { type: "submitter", key, session, signature: signWith(secretKey, submitterBytes(session)) };
}

/** Its key is not in the genesis, so that the server cannot know whether it has a seat by now (P31). */
function isStandIn(store: TabStore, storeRequest: StoreRequest, { signingKey, signedGenesis }: Opened): boolean {
  const record = store.getState().record ?? signedGenesis;
  const isFounder = record?.genesis.validators.some((validator) => validator.signingKey === signingKey);
  const isReturning = (storeRequest.type === "return" || signedGenesis !== null) && isFounder === false;
  return signingKey !== null && (storeRequest.type === "standIn" || isReturning);
}

/** Tells the mesh which keys have seats (P28), and which newcomers a validator has vouched for (P31). */
const followSeats = (store: TabStore, { mesh }: TabLinks): (() => void) =>
  store.subscribe(({ view: { table, standIns } }, before) => {
    if (table !== null && table.validators !== before.view.table?.validators)
      mesh.setSeats(table.validators.map(({ signingKey }) => signingKey));
    if (standIns === before.view.standIns) return;
    const vouchedFor = standIns.filter(({ isVouched, approvals }) => isVouched || approvals.some((it) => it.vouched));
    mesh.favour(vouchedFor.map(({ signingKey }) => signingKey));
  });

/** @throws NodeError where a browser allows no worker. */
function spawn(platform: TabPlatform): WorkerLike {
  try {
    return platform.spawn();
  } catch (cause) {
    throw new NodeError("no-worker", String(cause));
  }
}

/** Resolves with the worker's report of its seat; later reports wait in the client until it has a handler. */
function openNode(
  node: NodeClient,
  store: TabStore,
  open: Parameters<NodeClient["post"]>[0] & { type: "open" },
): Promise<Opened> {
  return new Promise((resolve, reject) => {
    const rest: Report[] = [];
    node.onReport = (report) => {
      if (report.type === "opened") {
        node.onReport = null;
        resolve(report);
      } else if (report.type === "failed") {
        // A gateway tries again and again, and would keep a worker of each attempt.
        node.close();
        reject(new NodeError(report.code, report.detail));
      } else if (report.type === "warning") showStorageWarning(store, report.warning);
      else rest.push(report);
    };
    node.post(open, [open.mesh]);
  });
}

const createSignaling = ({ platform, pinned }: SessionOptions, checks: SignalChecks): SignalingClient =>
  createSignalingClient({
    pinned,
    origin: platform.origin,
    fetch: platform.fetch,
    openStream: platform.openStream,
    checks,
    now: platform.nowMs,
    random: Math.random,
    schedule: (callback, delayMs) => platform.after(delayMs, callback),
  });

interface PresenceMaker {
  make(
    self: Pick<Self, "signingKey" | "purpose"> & Pick<Presence, "vrfKey"> & { readonly isStandIn: boolean },
    networkId: NetworkId | null,
  ): Promise<Presence>;
}

/** Makes this session's signed presences: a new one whenever a field changes, each with a greater sequence number. */
function createPresenceMaker(
  about: { readonly room: string; readonly session: SessionId },
  nameOf: () => string,
  sessionKey: SigningKey,
  node: NodeClient,
  nowMs: () => number,
): PresenceMaker {
  let seq = 0;
  return {
    make(self, networkId) {
      const isSeat = self.signingKey !== null;
      const unsigned = {
        version: SIGNAL_VERSION,
        ...about,
        name: nameOf(),
        seatKey: self.signingKey,
        vrfKey: isSeat ? self.vrfKey : null,
        role: self.isStandIn ? "standin" : isSeat ? "seat" : "observer",
        practice: self.purpose === "practice",
        networkId,
        seq: seq++,
        issuedAtMs: nowMs(),
      } as const;
      return signPresence(unsigned, sessionKey, isSeat ? { sign: node.signPresence } : null);
    },
  };
}

// P42: records that the validators turn this node away, until one of them treats it as a reader.

/** Returns how to stop. @param key the key that this node proves to its peers, if it has one */
export function followRefusals(
  store: TabStore,
  mesh: Pick<Mesh, "on">,
  node: Pick<NodeClient, "post">,
  key: PublicKey | undefined,
): () => void {
  /** A refusal that is not shown yet. The view comes from the worker, so it may still list a link that has ended. */
  let isPending = false;
  function showRefusal(): void {
    const { unlisted, view } = store.getState();
    if (!isPending || view.peers.some(({ seat }) => seat !== null)) return;
    isPending = false;
    if (unlisted === null) store.setState({ unlisted: { key: key ?? null } });
  }
  function onRefusal(sender: PublicKey): void {
    isPending = true;
    const { view, refusalCount } = store.getState();
    if (!view.table?.validators.some(({ signingKey }) => signingKey === sender)) return;
    node.post({ type: "turnedAway" });
    store.setState({ refusalCount: refusalCount + 1 });
  }
  const stops = [
    mesh.on((event) => {
      if (event.type === "turnedAway") onRefusal(event.key);
      if (event.type === "linkUp" && event.seatKey !== null) isPending = false;
      if (isPending) showRefusal();
    }),
    store.subscribe(({ unlisted, view: { peers, agenda } }) => {
      // Only readers get a validator's standing, which names its release. A link proves nothing, because a validator that may
      // be behind dials strangers too. Nor does a block, which another stranger may have sent.
      const isReader = peers.some(({ seat }) => seat !== null && (agenda.releases[seat] ?? null) !== null);
      if (unlisted !== null && isReader) store.setState({ unlisted: null });
      showRefusal();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    store.setState({ unlisted: null });
  };
}

// P26: peers link only with the newest session that claims a seat. `followSeatClaim` reports another session with the
// same key (a rival), and decides when a validator that does not vote withdraws its claim, so that the rival gets the
// links.

interface SeatClaim {
  /** True while the session's presence must name no key. */
  isReleased(): boolean;
  stop(): void;
}

const RIVAL =
  "another process is running with this validator's key, and peers link only with the one that started last: stop the copy";

/** @param announce sends a new presence */
export function followSeatClaim(store: TabStore, links: Pick<TabLinks, "onRival">, announce: () => void): SeatClaim {
  let hasRival = false;
  let isReleased = false;
  function review(mustAnnounce: boolean): void {
    const { mode } = store.getState().view;
    const wasReleased = isReleased;
    // A pause hides the validator's mode.
    if (mode.type !== "paused") isReleased = releases(mode, hasRival);
    if (mustAnnounce || isReleased !== wasReleased) announce();
  }
  const stops = [
    store.subscribe(({ view }, before) => {
      if (view.mode !== before.view.mode) review(false);
    }),
    links.onRival(() => {
      const isNews = !hasRival;
      hasRival = true;
      store.setState({ trouble: userErrorOf("replaced", RIVAL) });
      // The rival cannot tell this session from one that has ended, until it sees a newer presence.
      review(isNews);
    }),
  ];
  return {
    isReleased: () => isReleased,
    stop() {
      for (const stop of stops) stop();
    },
  };
}

/** Without a rival, a validator that has lost memory needs its links for a revival (P43), and a halted one for its proof (P24). */
function releases(mode: Mode, hasRival: boolean): boolean {
  if (mode.type === "observing") return mode.why === "another-signer" || (hasRival && mode.why === "memory-lost");
  return hasRival && (mode.type === "halted" || mode.type === "stopped");
}
