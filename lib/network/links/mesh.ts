/**
 * The mesh of one page: the peer set, the signal relay, and the commands of the worker. It has no timers: heartbeats
 * and retries run on the worker's `pulse`, so that a tab whose validator died does not appear alive.
 */
import { unreachable } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import type { NodeToMesh } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import { sayMistake } from "@/lib/network/signaling/isolate";
import type { PeersDeps } from "./peerSet";
import { createPeers, type Peers } from "./peers";
import type { MeshEvent } from "./ports";
import { createSignalForwarder, forget, post, receive } from "./signalForwarder";

export interface MeshDeps extends Omit<PeersDeps, "emit" | "onMeshMessage"> {
  /** Calls `run` on `pagehide`; returns how to unsubscribe. */
  readonly onPageHide: (run: () => void) => () => void;
}

export interface Mesh
  extends Pick<
    Peers,
    | "onPresence"
    | "onLeft"
    | "onJoined"
    | "onNetworkChange"
    | "onDialMessage"
    | "setSeats"
    | "favour"
    | "mayRead"
    | "neighbours"
    | "callContacts"
  > {
  on(handler: (event: MeshEvent) => void): () => void;
  obey(command: NodeToMesh): void;
  /**
   * Sends a signed presence or dial message through neighbours and introductions, for when the server can't be reached. The receiver's mesh
   * emits it as `relayedSignal`.
   * @param to null: to everybody
   */
  post(to: SessionId | null, signal: Bytes): void;
  close(): void;
}

export function createMesh(deps: MeshDeps): Mesh {
  const { add, emit } = createListeners<MeshEvent>(sayMistake);
  const forwarder = createSignalForwarder(deps.self.session, (session) => peers.mayRead(session));
  const peers: Peers = createPeers({
    ...deps,
    emit,
    onMeshMessage(from, bytes) {
      const { signal, forward } = receive(
        forwarder,
        from,
        bytes,
        peers.neighbours(),
        deps.world.nowMs(),
        peers.meshed(),
      );
      peers.sendMesh(forward);
      if (signal !== null) emit({ type: "forwardedSignal", bytes: signal });
    },
  });
  const stopListening = deps.onPageHide(() => peers.close());
  return {
    ...peers,
    onLeft(session) {
      forget(forwarder, session);
      peers.onLeft(session);
    },
    on: add,
    obey: (command) => obey(peers, command),
    post(to, signal) {
      const neighbours = peers.neighbours();
      peers.sendMesh(post(forwarder, to, signal, neighbours));
      if (to !== null && !neighbours.includes(to)) peers.sendIntroduced(to, signal);
    },
    close() {
      stopListening();
      peers.close();
    },
  };
}

function obey(peers: Peers, command: NodeToMesh): void {
  switch (command.type) {
    case "send":
      return peers.send(command.to, command.priority, command.bytes);
    case "consumed":
      return peers.consumed(command.peer, command.priority, command.bytes);
    case "fault":
      return peers.broken(command.peer, { code: "fault", detail: `${command.code}: ${command.detail}` });
    case "broken":
      return peers.broken(command.peer, command.reason);
    case "readers":
      return peers.restrict(command.readers);
    case "pulse":
      return peers.tick(command.traffic);
    default:
      return unreachable(command);
  }
}
