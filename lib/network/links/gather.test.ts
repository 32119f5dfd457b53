/** When a description leaves, and which candidates are in it. The connection is a fake with the events of a real one. */
import { beforeEach, expect, test } from "vitest";
import { createGathering, QUIET_MS, TCP_AFTER_MS } from "./link";
import { createVirtualTime, type VirtualTime } from "./testing/virtualTime";

let time: VirtualTime;
let sent: string[];
let connection: ReturnType<typeof createConnection>;
let take: ReturnType<typeof createGathering>;

function createConnection() {
  let emit = (): void => undefined;
  const found: string[] = [];
  return {
    iceGatheringState: "gathering" as RTCIceGatheringState,
    iceConnectionState: "new" as RTCIceConnectionState,
    get localDescription() {
      return {
        type: "offer",
        sdp: ["v=0", ...found.map((transport) => `a=candidate:${transport}`), ""].join("\r\n"),
      } as RTCSessionDescription;
    },
    addEventListener: (_type: string, handler: () => void) => {
      emit = handler;
    },
    find(transport: string): void {
      found.push(transport);
      take({
        type: "candidate",
        candidate: { candidate: transport, sdpMid: "0", sdpMLineIndex: 0 } as RTCIceCandidate,
      });
    },
    complete(): void {
      this.iceGatheringState = "complete";
      emit();
    },
  };
}

beforeEach(() => {
  time = createVirtualTime(1);
  sent = [];
  connection = createConnection();
  take = createGathering(connection, time.after, (kind, body) => void sent.push(`${kind}: ${body}`));
});

const pass = (ms: number): Promise<void> => time.runUntil(time.nowMs() + ms);

test("an SDP is sent after a quiet period, with all ICE candidates gathered so far", async () => {
  take({ type: "offer", sdp: "v=0" });
  connection.find("1 udp");
  await pass(QUIET_MS - 1);
  connection.find("2 udp");
  await pass(QUIET_MS - 1);
  expect(sent).toEqual([]);
  await pass(1);
  expect(sent).toEqual(["offer: v=0\r\na=candidate:1 udp\r\na=candidate:2 udp\r\n"]);
});

test("an SDP is sent at once when ICE gathering is complete", () => {
  take({ type: "answer", sdp: "v=0" });
  connection.find("1 udp");
  connection.complete();
  expect(sent).toEqual(["answer: v=0\r\na=candidate:1 udp\r\n"]);
});

test("without any ICE candidate, the SDP is sent within a second", async () => {
  take({ type: "offer", sdp: "v=0" });
  await pass(1_000);
  expect(sent).toEqual(["offer: v=0\r\n"]);
});

test("an ICE candidate that is found after the SDP was sent is trickled at once", () => {
  take({ type: "offer", sdp: "v=0" });
  connection.complete();
  connection.find("3 udp srflx");
  expect(sent.slice(1)).toEqual(['candidate: {"candidate":"3 udp srflx","sdpMid":"0","sdpMLineIndex":0}']);
});

test("loopback candidates are sent only if the machine has no other address", () => {
  take({ type: "offer", sdp: "v=0" });
  connection.find("1 1 udp 2122063615 127.0.0.1 4000 typ host");
  connection.find("2 1 udp 2122136831 ::1 4001 typ host");
  connection.complete();
  expect(sent[0]?.match(/candidate/g)).toHaveLength(2);
  connection = createConnection();
  take = createGathering(connection, time.after, (kind, body) => void sent.push(`${kind}: ${body}`));
  take({ type: "answer", sdp: "v=0" });
  connection.find("1 1 udp 2122063615 127.0.0.1 4000 typ host");
  connection.find("3 1 udp 2122194687 192.0.2.2 4002 typ host");
  connection.complete();
  expect(sent[1]).toBe("answer: v=0\r\na=candidate:3 1 udp 2122194687 192.0.2.2 4002 typ host\r\n");
});

test("TCP candidates are sent only if UDP has not connected in time", async () => {
  take({ type: "offer", sdp: "v=0" });
  connection.find("1 tcp host");
  connection.find("2 udp host");
  connection.complete();
  expect(sent).toEqual(["offer: v=0\r\na=candidate:2 udp host\r\n"]);
  await pass(TCP_AFTER_MS);
  expect(sent.at(-1)).toContain("1 tcp host");
  connection.find("3 tcp host");
  connection.iceConnectionState = "connected";
  await pass(TCP_AFTER_MS);
  expect(sent).toHaveLength(2);
});
