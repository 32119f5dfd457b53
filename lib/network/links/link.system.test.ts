/** Peer links over real WebRTC, in a process of their own (see webrtcStories.ts). */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { createLinkFactory, type WebRtc } from "./link";
import type { CheckedSignal } from "./sdp";
import { SESSION_STORIES } from "./testing/sessionStories";
import type { Played } from "./testing/webrtcStories";

test("if RTCPeerConnection throws, the link closes asynchronously, once, and with the reason", async () => {
  class Refused extends EventTarget {
    constructor() {
      super();
      throw new Error("Cannot create so many PeerConnections");
    }
  }
  // Only the constructor is called, so the stub has no other members.
  const rtc: unknown = { RTCPeerConnection: Refused, RTCSessionDescription: class {}, RTCIceCandidate: class {} };
  const links = createLinkFactory({ rtc: rtc as WebRtc, iceServers: [], after: () => {} });
  for (const initiator of [true, false]) {
    const ends: string[] = [];
    const nothing = (): void => expect.unreachable();
    const closed = (detail: string): void => void ends.push(detail);
    const link = links(initiator, { signal: nothing, open: nothing, data: nothing, drained: nothing, closed });
    expect([link.data, link.bufferedBytes, ends]).toEqual([null, 0, []]);
    await new Promise((done) => setImmediate(done));
    link.signal({ type: "offer", sdp: "v=0", fingerprint: "" } as CheckedSignal);
    link.close();
    expect(ends).toEqual(["Cannot create so many PeerConnections"]);
  }
});

const run = promisify(execFile);

/** Some 50 ms each on an idle machine; the program itself loses patience before. */
const TIMEOUT_MS = 90_000;

test(
  "all session scenarios and the WebRTC-only scenarios pass over real WebRTC",
  async () => {
    const program = fileURLToPath(new URL("./testing/webrtcStories.ts", import.meta.url));
    const { stdout } = await run(process.execPath, ["--import", "tsx", program], { timeout: TIMEOUT_MS });
    const lines = stdout.split("\n").filter((line) => line.startsWith("{"));
    const played = lines.map((line) => JSON.parse(line) as Played);
    expect(played.filter(({ failure }) => failure !== null)).toEqual([]);
    expect(played.map(({ name }) => name)).toEqual(expect.arrayContaining(SESSION_STORIES.map(({ name }) => name)));
    expect(played.length).toBeGreaterThan(SESSION_STORIES.length);
  },
  TIMEOUT_MS,
);
