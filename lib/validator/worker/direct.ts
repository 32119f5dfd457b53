/**
 * Wraps the mesh's port so that messages bypass the page where possible. If the page could transfer a link's data
 * channel to this worker, its messages are sent and received here; those of other links go over the port. The interface
 * is the port's own.
 */
import type { PeerId } from "@/lib/base/peer";
import { createDataPath, type DataPath, type DataPathDeps } from "@/lib/network/links/dataPath";
import type { MeshPort, MeshToNode } from "@/lib/network/meshPort";
import type { LinkStats } from "@/lib/trace/linkFacts";
import type { MeshMessage, OpenMesh } from "./links";

type OpenPort = (onMessage: (message: Exclude<MeshToNode, { type: "sendCredit" }>) => void) => MeshPort;

export const direct =
  (openPort: OpenPort, deps: DataPathDeps): OpenMesh =>
  (onMessage) => {
    const paths = new Map<PeerId, DataPath>();
    const opened = new WeakSet<DataPath>();
    const port = openPort((message) => {
      if (message.type === "channel") take(message.peer, message.channel);
      else receive(paths, message, onMessage);
      // Opened only after the validator knows the peer.
      if (message.type === "linkUp" && message.direct) begin(message);
    });

    function take(peer: PeerId, channel: Extract<MeshToNode, { type: "channel" }>["channel"]): void {
      const path = createDataPath(channel, deps, {
        message: (priority, bytes) => onMessage({ type: "bytes", peer, priority, bytes }),
        broken(reason) {
          port.broken(peer, reason);
          // An open path stays until `linkDown`. If its channel were closed now, the peer would close the link, and a busy
          // page could see that first: the reason would be lost, and with it the ban for a fault.
          if (opened.has(path)) return;
          // No `linkDown` comes for a link that never came up.
          paths.delete(peer);
          path.close();
        },
      });
      paths.set(peer, path);
    }

    function begin({ peer }: Extract<MeshToNode, { type: "linkUp" }>): void {
      const path = paths.get(peer);
      if (path === undefined)
        return port.broken(peer, { code: "closed", detail: "the data channel closed before the handshake completed" });
      opened.add(path);
      path.open();
    }

    return {
      ...port,
      send(to, priority, bytes) {
        if (paths.size === 0) return to.length === 0 || port.send([...to], priority, bytes);
        const forwarded = to.filter((peer) => !paths.has(peer));
        // The port transfers its buffer, which a path may still be cutting into chunks.
        const own = forwarded.length < to.length && forwarded.length > 0 ? bytes.slice() : bytes;
        for (const peer of to) paths.get(peer)?.send(priority, bytes);
        return forwarded.length === 0 || port.send(forwarded, priority, own);
      },
      consumed(peer, priority, bytes) {
        const path = paths.get(peer);
        if (path === undefined) port.consumed(peer, priority, bytes);
        else path.consumed(priority, bytes);
      },
      onTick() {
        const traffic = [...paths].map(([peer, path]) => [peer, path.tick()] as const);
        port.onTick(new Map(traffic.filter(([, { hasReceived, hasSent }]) => hasReceived || hasSent)));
      },
    };
  };

function receive(paths: Map<PeerId, DataPath>, message: MeshMessage, onMessage: (message: MeshMessage) => void): void {
  if (message.type === "stats")
    return onMessage({ type: "stats", links: message.links.map((link) => added(link, paths.get(link.peer))) });
  if (message.type === "linkDown") {
    paths.get(message.peer)?.close();
    paths.delete(message.peer);
  }
  onMessage(message);
}

/** The page's statistics of a link plus those of its direct path. */
function added(link: LinkStats, path: DataPath | undefined): LinkStats {
  if (path === undefined) return link;
  const { bytesIn, bytesOut, queuedBytes, dropped } = path.stats();
  return {
    ...link,
    bytesIn: link.bytesIn + bytesIn,
    bytesOut: link.bytesOut + bytesOut,
    queuedBytes: link.queuedBytes + queuedBytes,
    dropped: link.dropped + dropped,
  };
}
