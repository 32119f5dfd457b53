/**
 * A phone opens a new tab for each scan of a QR code. That tab asks the browser's other tabs for their seat, so that one
 * person does not take two seats. It then watches until the user moves the seat to it.
 */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Session } from "@/lib/validator/session/session";

interface HeldSeat {
  readonly signingKey: PublicKey;
  readonly name: string;
}

type Message =
  | { readonly type: "who" }
  | ({ readonly type: "held" } & HeldSeat)
  | { readonly type: "release"; readonly signingKey: PublicKey | null };

const RESPONSE_MS = 1_000;

const channelOf = (roomCode: string) => new BroadcastChannel(`roundtable/scan/1/${roomCode}`);

/** Answers for this tab's seat until the returned function is called. */
export function respondToScans({ store, leave }: Pick<Session, "store" | "leave">): () => void {
  const channel = channelOf(store.getState().roomCode);
  channel.onmessage = ({ data }: MessageEvent<Message>) => {
    const { self, name, left } = store.getState();
    if (left || self?.signingKey == null) return;
    if (data.type === "who") channel.postMessage({ type: "held", signingKey: self.signingKey, name } satisfies Message);
    if (data.type === "release" && data.signingKey === self.signingKey) leave();
  };
  return () => channel.close();
}

/** Null if no other tab answers. */
export function findHeldSeat(roomCode: string): Promise<HeldSeat | null> {
  const channel = channelOf(roomCode);
  return new Promise<HeldSeat | null>((resolve) => {
    setTimeout(resolve, RESPONSE_MS, null);
    channel.onmessage = ({ data }: MessageEvent<Message>) => data.type === "held" && resolve(data);
    channel.postMessage({ type: "who" } satisfies Message);
  }).finally(() => channel.close());
}

/** Tells of each tab that answers `ask`, until `close` is called. */
export function listenForSeats(roomCode: string, onHeld: (signingKey: PublicKey) => void) {
  const channel = channelOf(roomCode);
  channel.onmessage = ({ data }: MessageEvent<Message>) => data.type === "held" && onHeld(data.signingKey);
  return {
    ask: () => channel.postMessage({ type: "who" } satisfies Message),
    release: (signingKey: PublicKey) => channel.postMessage({ type: "release", signingKey } satisfies Message),
    close: () => channel.close(),
  };
}

/** Makes the tab that has this seat leave. The tab that waits for the seat's lock then opens it. */
export function askForSeat(roomCode: string, signingKey: PublicKey | null): void {
  const channel = channelOf(roomCode);
  channel.postMessage({ type: "release", signingKey } satisfies Message);
  channel.close();
}
