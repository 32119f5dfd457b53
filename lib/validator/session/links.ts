/**
 * Assembles the mesh of a session: its links, signed dial messages that set them up, and the port that passes bytes to
 * the worker.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { createDataPath } from "@/lib/network/links/dataPath";
import { createDispatch, type Dispatch } from "@/lib/network/links/dispatch";
import { createLinkFactory } from "@/lib/network/links/link";
import { createMesh, type Mesh } from "@/lib/network/links/mesh";
import type { PageMessagesDeps } from "@/lib/network/links/pageMessages";
import type { Greeter } from "@/lib/network/links/ports";
import { connectWorker, handOver } from "@/lib/network/links/workerPort";
import { batchPort, type MeshBatchPort, type Port } from "@/lib/network/meshPort";
import type { SignalChecks } from "@/lib/network/signaling/checks";
import { ROOM_SEATS_MAX, type SessionId } from "@/lib/network/signaling/fields";
import type { IceServers } from "@/lib/network/signaling/ice";
import type { Presence } from "@/lib/network/signaling/presence";
import type { SignalingClient } from "@/lib/network/signaling/signaling";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { TabPlatform } from "./platform";

export interface LinksDeps {
  readonly room: string;
  readonly session: SessionId;
  readonly seatKey: PublicKey | null;
  readonly sessionKey: SigningKey;
  /** Of an observer with a key file. */
  readonly proof: SubmitterProof | undefined;
  readonly verifier: Verifier;
  readonly checks: SignalChecks;
  readonly signaling: SignalingClient;
  /** The network that this session follows or that its link names; null while there is none. */
  readonly networkId: () => NetworkId | null;
  readonly port: Port;
  /** An observer that links with every validator. */
  readonly linksWithAll: boolean;
  readonly platform: TabPlatform;
  readonly onLinks?: ((links: PageMessagesDeps) => () => void) | undefined;
}

export interface TabLinks extends Pick<Dispatch, "onRival"> {
  readonly mesh: Mesh;
  /** This session's own presence, whenever it changes. */
  announce(presence: Presence): void;
  close(): void;
}

export function createLinks(deps: LinksDeps): TabLinks {
  const { platform, session, seatKey, sessionKey, verifier, port } = deps;
  const { room, signaling, checks } = deps;
  const { rtc } = platform;
  const toWorker: MeshBatchPort = batchPort(port);
  let iceServers: IceServers = [];
  let own: Presence | null = null;
  const dispatch = createDispatch({
    session,
    room,
    sessionKey,
    client: signaling,
    checks,
    onIceServers(named) {
      iceServers = named;
    },
    dateMs: () => Date.now(),
  });
  const self = { session, seatKey, linksWithAll: deps.linksWithAll };
  const mesh = createMesh({
    self,
    proof: deps.proof,
    links:
      rtc &&
      ((initiator, events) =>
        createLinkFactory({ rtc, iceServers: iceServers as readonly RTCIceServer[], after: platform.after })(
          initiator,
          events,
        )),
    async channelHalf() {
      const { createChannelHalf } = await import("@/lib/protocol/crypto/encryptedChannel");
      return createChannelHalf(platform.randomBytes(32), platform.linkCipher);
    },
    openData: (id, channel, events) =>
      handOver(toWorker, id as PeerId, channel)
        ? null
        : createDataPath(channel, { nowMs: platform.nowMs, after: platform.after }, events),
    ...(platform.openTcp !== undefined && { openTcp: platform.openTcp }),
    openRelay() {
      if (platform.serverLacksRelay) return "none";
      const path = signaling.relayPath();
      return path === null ? null : platform.openSocket(path);
    },
    greeter: greeterOf(deps, () => own),
    path: dispatch.path,
    keys: { sign: (message: Bytes) => sessionKey.sign(message), verify: verifier.verify },
    world: { nowMs: platform.nowMs, randomBytes: platform.randomBytes },
    onPageHide: platform.onPageHide,
  });
  dispatch.attach(mesh);
  const stopWatching = watchNetwork(mesh, deps);
  const closeOthers = deps.onLinks?.({ session, room, sessionKey, verifier, mesh });
  if (seatKey !== null) reportLinks(mesh, signaling);
  const stop = connectWorker(mesh, toWorker, (run) => void Promise.resolve().then(run));
  return {
    mesh,
    onRival: dispatch.onRival,
    announce(presence) {
      own = presence;
      self.seatKey = presence.seatKey;
      dispatch.announce(presence);
      mesh.callContacts();
    },
    close() {
      stopWatching?.();
      closeOthers?.();
      dispatch.close();
      mesh.close();
      stop();
      port.close();
    },
  };
}

const greeterOf = (deps: LinksDeps, own: () => Presence | null): Greeter => ({
  greeting() {
    const [networkId, presence] = [deps.networkId(), own()];
    return presence === null || networkId === null ? null : { networkId, presence };
  },
  isSigned: async (presence) => (await deps.checks.presence(presence)).ok,
});

/** Connects lib/network/links/networkChange.ts to the platform and to the event stream. Returns how to stop. */
function watchNetwork(mesh: Mesh, { platform, signaling }: LinksDeps): (() => void) | undefined {
  mesh.on((event) => {
    if (event.type === "streamSuspect") signaling.renewStream(event.isCertain);
  });
  return platform.onNetworkChange?.(mesh.onNetworkChange);
}

/**
 * A table begins when a quorum of its seats is linked: the server learns it from the seats
 * (lib/network/signaling/links.ts).
 */
function reportLinks(mesh: Mesh, signaling: SignalingClient): void {
  const seats = new Map<string, PublicKey>();
  const report = (): void => signaling.reportLinks([...new Set(seats.values())].slice(0, ROOM_SEATS_MAX));
  report();
  mesh.on((event) => {
    if (event.type === "linkUp" && event.seatKey !== null) seats.set(event.peer, event.seatKey);
    else if (event.type !== "linkDown" || !seats.delete(event.peer)) return;
    report();
  });
}
