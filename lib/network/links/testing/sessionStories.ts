/**
 * Scenarios that every peer link must pass, whatever LinkFactory is below it: run over simulated links
 * (peerLink.slow.test.ts) and over real WebRTC in Node (webrtcStories.ts).
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { OpenData } from "@/lib/network/links/dataPath";
import { isOfPages, LANE_NAMES, type Lane } from "@/lib/network/links/lanes";
import { createPeerLink, type PeerLink } from "@/lib/network/links/peerLink";
import type { Link, LinkFactory, World } from "@/lib/network/links/ports";
import { type LinkSignalKind, parseSignal } from "@/lib/network/links/sdp";
import type { LinkDownReason } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import { sha256 } from "@/lib/protocol/crypto/hash";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";

export interface Stage {
  readonly world: World;
  /** Makes the links of one tab. */
  host(name: string): LinkFactory;
  readonly openData: OpenData;
  every(periodMs: number, run: () => void): void;
  /** Goes on until then, or gives up. */
  until(isDone: () => boolean): Promise<boolean>;
}

export interface Story {
  readonly name: string;
  play(stage: Stage): Promise<void>;
}

export const SESSION_STORIES: readonly Story[] = [
  {
    name: "two sessions connect and authenticate each other",
    async play(stage) {
      const { ada, ben } = await meet(stage);
      await happens(stage, () => ada.peerLink.isLive && ben.peerLink.isLive, "both are live");
      assert(ada.ended === null && ben.ended === null, "neither ended");
    },
  },
  {
    name: "a message sent as soon as the link is up arrives",
    async play(stage) {
      const greet = (actor: Actor): void =>
        void actor.peerLink.send("votes", new Uint8Array([actor.key.publicKey[0] ?? 0]));
      const { ada, ben } = await meet(stage, { onLive: greet });
      await happens(stage, () => ada.got.length + ben.got.length === 2, "both greetings arrive");
    },
  },
  {
    name: "messages of every lane and size arrive unchanged, both ways",
    async play(stage) {
      const { ada, ben } = await meet(stage);
      await happens(stage, () => ada.peerLink.isLive && ben.peerLink.isLive, "both are live");
      const said = SIZES.map(([lane, size]) => ({ lane, bytes: content(size) }));
      for (const { peerLink } of [ada, ben]) for (const { lane, bytes } of said) peerLink.send(lane, bytes.slice());
      const isComplete = ({ got }: Actor): boolean => got.length === said.length;
      await happens(stage, () => isComplete(ada) && isComplete(ben), "all messages arrive");
      for (const { got } of [ada, ben]) assert(digestsOf(got) === digestsOf(said), "they are what was said");
    },
  },
  {
    name: "a peer notices when the remote peer closes the link",
    async play(stage) {
      const { ada, ben } = await meet(stage);
      await happens(stage, () => ada.peerLink.isLive && ben.peerLink.isLive, "both are live");
      ada.peerLink.close();
      await happens(stage, () => ben.ended !== null, "the other notices");
      assert(ben.ended?.code === "closed" && ada.ended === null, "who closed it is not told");
    },
  },
  {
    name: "both peers refuse a man-in-the-middle signaling server",
    async play(stage) {
      const { ada, ben } = await meet(stage, { middle: true });
      await happens(stage, () => ada.ended !== null && ben.ended !== null, "both end");
      for (const { ended } of [ada, ben])
        assert(ended?.code === "handshake", `the handshake failed, not ${ended?.code}`);
      assert(ada.lives + ben.lives === 0, "neither went live");
    },
  },
  {
    name: "an invalid frame closes the link, with the reason",
    async play(stage) {
      const { ada, ben } = await meet(stage);
      await happens(stage, () => ada.peerLink.isLive && ben.peerLink.isLive, "both are live");
      ada.link().send(new Uint8Array([99, 1, 2]));
      await happens(stage, () => ben.ended !== null, "the other side ends it");
      assert(ben.ended?.code === "fault" && ben.ended.detail === "got unknown frame kind 99", "and says why");
    },
  },
];

const SIZES: readonly (readonly [Lane, number])[] = [
  ...LANE_NAMES.map((lane) => [lane, 300] as const),
  ["blocks", 1024 * 1024],
  ["sync", 4 * 1024 * 1024],
];

function content(size: number): Bytes {
  const bytes = new Uint8Array(size);
  for (let at = 0; at < size; at++) bytes[at] = at * 7 + (at >> 8) * 13 + size;
  return bytes;
}

/** In no order: lanes overtake each other. */
const digestsOf = (messages: readonly { lane: Lane; bytes: Bytes }[]): string =>
  messages
    .map(({ lane, bytes }) => `${lane} ${toHex(sha256(bytes))}`)
    .sort()
    .join();

async function happens(stage: Stage, isDone: () => boolean, fact: string): Promise<void> {
  assert(await stage.until(isDone), fact);
}

export interface Actor {
  readonly key: SigningKey;
  readonly peerLink: PeerLink;
  readonly got: { readonly lane: Lane; readonly bytes: Bytes }[];
  readonly link: () => Link;
  lives: number;
  ended: LinkDownReason | null;
}

interface Plot {
  readonly onLive?: (actor: Actor) => void;
  /** A server in the middle: it terminates both connections itself and forwards the data. */
  readonly middle?: boolean;
}

type Say = (kind: LinkSignalKind, body: string) => void;

/** Two tabs whose signaling the scenario routes. Keys are real: noble is synchronous and so works on virtual time. */
export async function meet(stage: Stage, plot: Plot = {}): Promise<{ ada: Actor; ben: Actor }> {
  const [adaKey, benKey] = [await generateSigningKey(), await generateSigningKey()];
  const toAda: Say = (kind, body) => ada.peerLink.signal(kind, body);
  const toBen: Say = (kind, body) => ben.peerLink.signal(kind, body);
  const eve = plot.middle === true ? standBetween(stage, toAda, toBen) : { fromAda: toBen, fromBen: toAda };
  const ben: Actor = act(stage, plot, "ben", benKey, adaKey, eve.fromBen);
  const ada: Actor = act(stage, plot, "ada", adaKey, benKey, eve.fromAda);
  return { ada, ben };
}

function act(stage: Stage, plot: Plot, name: string, key: SigningKey, other: SigningKey, say: Say): Actor {
  const verifier = createVerifier();
  let link: Link | undefined;
  const peerLink = createPeerLink(
    {
      connectionId: "ab".repeat(16),
      role: name === "ada" ? "offerer" : "answerer",
      isMutual: true,
      self: toHex(key.publicKey) as SessionId,
      remote: toHex(other.publicKey) as SessionId,
      links(initiator, events) {
        link = stage.host(name)(initiator, events);
        return link;
      },
      openData: stage.openData,
      keys: { sign: key.sign, verify: verifier.verify },
      world: stage.world,
      slowness: () => 1,
    },
    {
      signal: say,
      live() {
        actor.lives++;
        plot.onLive?.(actor);
      },
      message(lane, bytes) {
        actor.got.push({ lane, bytes });
        if (!isOfPages(lane)) peerLink.consumed(lane, bytes.length);
      },
      ended(reason) {
        actor.ended = reason;
      },
    },
  );
  const actor: Actor = {
    key,
    peerLink,
    got: [],
    link() {
      assert(link !== undefined, "a session has a link");
      return link;
    },
    lives: 0,
    ended: null,
  };
  stage.every(500, () => peerLink.tick());
  return actor;
}

interface Relayed {
  readonly link: Link;
  isOpen: boolean;
  /** Came before this end was open. */
  readonly waiting: Bytes[];
}

/** Two ends of the server's own, each forwarding what it receives to the other. */
function standBetween(stage: Stage, toAda: Say, toBen: Say): { fromAda: Say; fromBen: Say } {
  const nearAda: Relayed = forwarded(stage, false, toAda, () => nearBen);
  const nearBen: Relayed = forwarded(stage, true, toBen, () => nearAda);
  const signal =
    ({ link }: Relayed): Say =>
    (kind, body) => {
      const parsed = parseSignal(kind, body);
      assert(parsed.ok, "honest tabs signal well");
      link.signal(parsed.value);
    };
  return { fromAda: signal(nearAda), fromBen: signal(nearBen) };
}

function forwarded(stage: Stage, initiator: boolean, signal: Say, far: () => Relayed): Relayed {
  const end: Relayed = {
    isOpen: false,
    waiting: [],
    link: stage.host("eve")(initiator, {
      signal,
      open() {
        end.isOpen = true;
        for (const frame of end.waiting) end.link.send(frame);
      },
      data(frame) {
        const { link, isOpen, waiting } = far();
        if (isOpen) link.send(frame);
        else waiting.push(frame);
      },
      drained: () => undefined,
      closed: () => undefined,
    }),
  };
  return end;
}
