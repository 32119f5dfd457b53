/**
 * A room member that uses the product's signaling client. It records what servers have acknowledged and what it has
 * received, so that the two can be compared.
 */

import { createSignalChecks } from "@/lib/network/signaling/checks";
import { createFetchStream } from "@/lib/network/signaling/eventStream";
import type { RoomCode, SessionId } from "@/lib/network/signaling/fields";
import type { Signal, SignalResponse } from "@/lib/network/signaling/messages";
import { createSignalingClient } from "@/lib/network/signaling/signaling";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";

export interface Member extends Pick<Person, "session" | "seatKey"> {
  /** The sequence numbers of this member's dial messages that a server has accepted, by recipient. */
  readonly accepted: ReadonlyMap<SessionId, ReadonlySet<number>>;
  /** The sequence numbers of the dial messages that this member has received, by sender. */
  readonly received: ReadonlyMap<SessionId, ReadonlySet<number>>;
  /** True once a server has acknowledged that the member left. */
  readonly hasLeft: boolean;
  /** The network ID of the member's table. Null until the table has started. */
  readonly networkId: string | null;
  /** Resolves when a server has admitted the member. */
  join(): Promise<void>;
  send(to: SessionId): Promise<void>;
  leave(): void;
}

const dateMs = (): number => Date.now();
const checks = createSignalChecks(crypto.subtle);

export async function createMember(room: RoomCode, name: string, fetch: typeof globalThis.fetch): Promise<Member> {
  const person = await createPerson(name);
  const accepted = new Map<SessionId, Set<number>>();
  const received = new Map<SessionId, Set<number>>();
  let [hasLeft, networkId, seq] = [false, null as string | null, 0];

  /** Inspects each response to record what the server accepted. */
  const noting: typeof globalThis.fetch = async (input, init) => {
    const response = await fetch(input, {
      ...init,
      headers: { ...init?.headers, "x-forwarded-for": addressOf(person) },
    });
    if (!response.ok || !String(input).endsWith("/signal")) return response;
    const { refused } = (await response.clone().json()) as SignalResponse;
    const { messages } = JSON.parse(String(init?.body)) as Signal;
    for (const [at, message] of messages.entries()) {
      if (refused.some(({ index }) => index === at)) continue;
      if (message.type === "leave") hasLeft = true;
      if (message.type === "envelope") note(accepted, message.envelope.to, message.envelope.seq);
    }
    return response;
  };

  const after = (delayMs: number, run: () => void) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  };
  const random = (): number => (crypto.getRandomValues(new Uint32Array(1))[0] ?? 0) / 2 ** 32;
  const client = createSignalingClient({
    origin: "http://table.invalid",
    fetch: noting,
    checks,
    random,
    now: () => performance.now(),
    schedule: (run, delayMs) => after(delayMs, run),
    openStream: createFetchStream({ origin: "http://table.invalid", fetch: noting, after, random }),
  });
  client.on((event) => {
    if (event.type === "envelope") note(received, event.envelope.from, event.envelope.seq);
    if (event.type === "sealed") networkId = event.network.networkId;
    if (event.type === "draft") void person.acknowledge(event.draft).then(client.acknowledge);
  });

  return {
    session: person.session,
    seatKey: person.seatKey,
    accepted,
    received,
    get hasLeft() {
      return hasLeft;
    },
    get networkId() {
      return networkId;
    },
    async join() {
      const joined = new Promise<void>((resolve) => client.on(({ type }) => type === "joined" && resolve()));
      const response = await client.join(await person.presence(room, { issuedAtMs: dateMs() }));
      if (!response.ok && !response.error.retryable) throw new Error(`join: ${response.error.detail}`);
      // After a temporary error, the client keeps retrying.
      await joined;
    },
    async send(to) {
      client.send(await person.dialMessage(to, room, { seq: seq++, issuedAtMs: dateMs() }));
    },
    leave: () => client.close(),
  };
}

function note(notes: Map<SessionId, Set<number>>, who: SessionId, seq: number): void {
  notes.set(who, (notes.get(who) ?? new Set()).add(seq));
}

/** Each member has its own IP address, as if on a separate home network. */
const addressOf = ({ session }: Pick<Person, "session">): string =>
  `2001:db8:${session.slice(0, 4)}:${session.slice(4, 8)}::1`;
