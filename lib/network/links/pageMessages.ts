/**
 * Signed messages of one kind between the pages at a table, each delivered once and in order, or not at all.
 * On a table with readers, strangers neither get nor send any (P42).
 */

import type { Bytes } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { createListeners } from "@/lib/base/listeners";
import { remember } from "@/lib/base/recent";
import { parse, ROOM_SESSIONS_MAX, type RoomCode, type SessionId } from "@/lib/network/signaling/fields";
import { sayMistake } from "@/lib/network/signaling/isolate";
import {
  type PageMessage,
  type PageMessageKind,
  pageMessageSchema,
  signPageMessage,
  verifyPageMessage,
} from "@/lib/network/signaling/pageMessage";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { Mesh } from "./mesh";

export interface PageMessagesDeps {
  readonly session: SessionId;
  readonly room: RoomCode;
  readonly sessionKey: Pick<SigningKey, "sign">;
  readonly verifier: Pick<Verifier, "verify">;
  readonly mesh: Pick<Mesh, "post" | "on" | "mayRead">;
}

export interface Received {
  readonly from: SessionId;
  /** Null asks for this page's. */
  readonly query: string | null;
}

export interface PageMessages {
  send(to: SessionId, query: string | null): void;
  on(handler: (message: Received) => void): () => void;
  close(): void;
}

export function createPageMessages(kind: PageMessageKind, deps: PageMessagesDeps): PageMessages {
  const { session, room, sessionKey, verifier, mesh } = deps;
  const listeners = createListeners<Received>(sayMistake);
  const heard = new Map<SessionId, number>();
  const isKnown = ({ from, seq }: PageMessage) => (heard.get(from) ?? -1) >= seq;
  let seq = 0;

  async function send(to: SessionId, query: string | null): Promise<void> {
    if (!mesh.mayRead(to)) return;
    const message = await signPageMessage(kind, { room, from: session, to, seq: seq++, query }, sessionKey);
    mesh.post(to, new TextEncoder().encode(JSON.stringify({ [kind]: message })) as Bytes);
  }

  async function receive(bytes: Bytes): Promise<void> {
    const message = messageIn(kind, bytes);
    if (message === null || message.room !== room || message.to !== session || isKnown(message)) return;
    if (!mesh.mayRead(message.from)) return;
    // A copy by another neighbour may have been verified meanwhile.
    if (!(await verifyPageMessage(kind, message, verifier)) || isKnown(message)) return;
    const { from, query } = message;
    remember(heard, from, message.seq, ROOM_SESSIONS_MAX);
    listeners.emit({ from, query });
  }

  const stop = mesh.on((event) => {
    // Whatever is no such message is for others.
    if (event.type === "forwardedSignal") receive(event.bytes).catch(() => undefined);
  });
  return {
    send: (to, query) => void send(to, query).catch(() => undefined),
    on: listeners.add,
    close: stop,
  };
}

function messageIn(kind: PageMessageKind, bytes: Bytes): PageMessage | null {
  try {
    const value = boundedJson(new TextDecoder("utf-8", { fatal: true }).decode(bytes), JSON_LIMITS.request);
    const message = parse(pageMessageSchema, (value as Readonly<Record<string, unknown>> | null)?.[kind]);
    return message.ok ? message.value : null;
  } catch {
    return null;
  }
}
