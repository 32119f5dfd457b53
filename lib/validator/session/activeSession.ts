/**
 * What a tab holds while it has joined a table: session key, worker, signaling client, links. Opened on joining, closed
 * on leaving; joining again opens a new one.
 */

import { type Bytes, toHex } from "@/lib/base/bytes";
import { createSignalChecks, type SignalChecks } from "@/lib/network/signaling/checks";
import type { SessionId } from "@/lib/network/signaling/fields";
import { type Offer, signOffer } from "@/lib/network/signaling/offer";
import type { Presence } from "@/lib/network/signaling/presence";
import { createSignalingClient, type SignalingClient } from "@/lib/network/signaling/signaling";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { generateSigningKey, signWith } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import type { TraceEvent } from "@/lib/trace/trace";
import type { FromNode, Keep, StoreRequest } from "@/lib/validator/port/port";
import { createLinks, type TabLinks } from "./links";
import { createNodeClient, type NodeClient, NodeError, type Report, type WorkerLike } from "./node";
import type { TabPlatform } from "./platform";
import { createPresenceMaker } from "./presence";
import { followRefusals } from "./refusals";
import { followSeatClaim } from "./seatClaim";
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
    linksWithAll: options.linksWithAll ?? false,
    platform,
  });
  const claim = followSeatClaim(store, links, () => void active.refresh());
  const stopFollowing = [
    claim.stop,
    followSeats(store, links),
    followRefusals(store, links.mesh, opened.signingKey ?? proof?.key),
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
