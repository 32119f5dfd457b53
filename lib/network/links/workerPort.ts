/**
 * The page's end of the MessagePort to the worker (protocol: lib/network/meshPort.ts). It forwards message bytes without
 * reading them. Messages of one task go as one batch, with their buffers transferred.
 */
import type { PeerId } from "@/lib/base/peer";
import {
  CREDIT_BYTES_MIN,
  createBatcher,
  type DataChannel,
  type MeshBatchPort,
  type MeshToNode,
} from "@/lib/network/meshPort";
import { isolate } from "@/lib/network/signaling/isolate";
import type { Mesh } from "./mesh";
import type { MeshEvent } from "./ports";

/**
 * Connects mesh and port; returns how to disconnect them.
 * @param defer runs a callback at the end of the current task
 */
export function connectWorker(
  mesh: Pick<Mesh, "on" | "obey">,
  port: MeshBatchPort,
  defer: (run: () => void) => void,
): () => void {
  const { post } = createBatcher(port, defer);
  let sentBytes = 0;
  const stop = mesh.on((event) => {
    if (event.type === "bytes") post(event, event.bytes.buffer);
    else if (isForWorker(event)) post(event);
  });
  port.onmessage = ({ data }) => {
    for (const command of data) {
      // Count the bytes even if the command throws: a worker that gets no credit back stops sending.
      if (command.type === "send") sentBytes += command.bytes.length;
      isolate(() => mesh.obey(command));
    }
    if (sentBytes < CREDIT_BYTES_MIN) return;
    // The bytes are sent or in bounded queues, so the worker may send as many again.
    post({ type: "sendCredit", bytes: sentBytes });
    sentBytes = 0;
  };
  return () => {
    stop();
    port.onmessage = null;
  };
}

/**
 * Transfers a connection's data channel to the worker. Must be called in the task that created the channel.
 * @returns false if the browser cannot transfer it
 */
export function handOver(port: MeshBatchPort, peer: PeerId, channel: DataChannel): boolean {
  try {
    port.postMessage([{ type: "channel", peer, channel }], [channel as RTCDataChannel]);
    return true;
  } catch {
    return false;
  }
}

const FOR_PAGE = new Set<MeshEvent["type"]>([
  "unreached",
  "serverWay",
  "streamSuspect",
  "turnedAway",
  "introduced",
  "forwardedSignal",
]);
const isForWorker = (event: MeshEvent): event is MeshEvent & MeshToNode => !FOR_PAGE.has(event.type);
