/**
 * One side of the pairing between a presenter's page and phone. The server relays their messages
 * (lib/server/remotes.ts). Requests are retried while the server is unreachable.
 */
import { parse } from "@/lib/network/signaling/fields";
import { heardSchema, type Side } from "@/lib/network/signaling/remote";

export interface Remote {
  /** Sends a message, unless it equals the previous one. */
  say(word: unknown): void;
  /** Like `say`, but does not wait for the previous message to be delivered. For a page that is closing. */
  sayAtOnce(word: unknown): void;
  /** Stops receiving. A pending message gets one more delivery attempt. */
  close(): void;
}

export interface RemotePlatform {
  readonly fetch: typeof globalThis.fetch;
  after(delayMs: number, run: () => void): () => void;
}

const AGAIN_MS = 1_000;

/**
 * @param onWord called with each message from the other side, as parsed JSON
 * @param onReach called with whether the server responds
 */
export function openRemote(
  { fetch, after }: RemotePlatform,
  id: string,
  side: Side,
  onWord: (word: unknown) => void,
  onReach: (isReached: boolean) => void,
): Remote {
  const closing = new AbortController();
  const { signal } = closing;
  let number = 0;
  /** The latest message, until the server has received it. */
  let unsaid: string | null = null;
  let isSaying = false;
  let last = "";

  async function hear(): Promise<void> {
    const response = await fetch(`/api/remotes/${id}?side=${side}&after=${number}`, { signal });
    const heard = parse(heardSchema, await response.json());
    if (!heard.ok) throw new Error(heard.error.detail);
    number = heard.value.number;
    onReach(true);
    if (heard.value.word !== null) onWord(JSON.parse(heard.value.word));
  }

  async function listen(): Promise<void> {
    while (!signal.aborted) await hear().catch(pause);
  }

  /** Waits before retrying after a failure. */
  async function pause(): Promise<void> {
    if (signal.aborted) return;
    onReach(false);
    await new Promise<void>((resolve) => void after(AGAIN_MS, resolve));
  }

  const post = (word: string): Promise<boolean> => postWord(fetch, id, { side, word });

  async function sayOn(): Promise<void> {
    if (isSaying) return;
    isSaying = true;
    while (unsaid !== null) {
      const word = unsaid;
      const isSaid = await post(word);
      if (isSaid && unsaid === word) unsaid = null;
      else if (!isSaid && signal.aborted) break;
      else if (!isSaid) await pause();
    }
    isSaying = false;
  }

  function say(word: unknown): void {
    const text = JSON.stringify(word);
    if (text === last) return;
    last = text;
    unsaid = text;
    void sayOn();
  }

  void listen();
  return {
    say,
    sayAtOnce(word) {
      const isWaiting = isSaying;
      say(word);
      // If the page is restored, the queue sends this message a second time, which is harmless.
      if (isWaiting) void post(last);
    },
    close: () => closing.abort(),
  };
}

/**
 * Uses keepalive, because the last message is sent while the page closes. Resolves to whether the server accepted it.
 */
const postWord = (
  fetch: RemotePlatform["fetch"],
  id: string,
  said: { readonly side: Side; readonly word: string },
): Promise<boolean> =>
  fetch(`/api/remotes/${id}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(said),
    keepalive: true,
  }).then(
    ({ ok }) => ok,
    () => false,
  );
