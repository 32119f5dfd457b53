/**
 * Lets a devnet's validators share the executor of its gateway (E17), so that the devnet executes each block once. These are
 * the two ends of the validators' links. The parent process passes the messages on, and drops them while a child is down.
 */

import type { SessionLink } from "@/extras/gateway/observerSession";
import type { Bytes } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import { createTimedCalls } from "@/lib/cli/timedCalls";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import type { TableFacts } from "@/lib/validator/port/execution";
import { NO_FACTS } from "./links";

/** The gateway's environment variable with the devnet's room code and its number of validators, as `code/number`. */
export const SHARED_VARIABLE = "ROUNDTABLE_DEVNET_TABLE";

/** The executor takes all other facts from the gateway's observer. */
type OwnFacts = Pick<TableFacts, "signingKey" | "peers"> & { readonly session: string | null };

/** The channel carries JSON. */
type Base64 = string;

/** `link` is a validator's index. */
export type ToExecutor =
  /** From the parent: the validators' process has ended. */
  | { readonly type: "ended" }
  | { readonly type: "facts"; readonly link: number; readonly facts: OwnFacts }
  | { readonly type: "fromPeer"; readonly link: number; readonly peer: string; readonly bytes: Base64 }
  | { readonly type: "bound"; readonly id: number; readonly bound: { signingKey: string; binding: Base64 } | null }
  | { readonly type: "key"; readonly id: number; readonly secret: Base64 | null };

export type FromExecutor =
  /** The gateway's process has started, and knows no facts. */
  | { readonly type: "started" }
  | { readonly type: "toPeers"; readonly link: number; readonly peers: readonly string[]; readonly bytes: Base64 }
  | { readonly type: "bridgeKey"; readonly link: number; readonly id: number }
  | { readonly type: "submit"; readonly link: number; readonly payload: Base64 }
  | { readonly type: "bind"; readonly link: number; readonly id: number; readonly address: `0x${string}` };

/** The validators' end. Returns the function that takes the gateway's messages. */
export function offerLinks(links: readonly SessionLink[], say: (message: ToExecutor) => void) {
  const told = new Map<number, OwnFacts>();
  for (const [link, each] of links.entries()) {
    each.onMessage((peer, bytes) => say({ type: "fromPeer", link, peer, bytes: encode(bytes) }));
    each.onFacts(({ signingKey, peers }) => {
      const facts = { session: each.session(), signingKey, peers };
      if (JSON.stringify(facts) !== JSON.stringify(told.get(link))) say({ type: "facts", link, facts });
      told.set(link, facts);
    });
  }
  return async (message: FromExecutor): Promise<void> => {
    if (message.type === "started") for (const [link, facts] of told) say({ type: "facts", link, facts });
    else if (message.type === "toPeers") links[message.link]?.send(message.peers, decode(message.bytes));
    else if (message.type === "submit") links[message.link]?.submit(decode(message.payload));
    else if (message.type === "bridgeKey") {
      const secret = await links[message.link]?.bridgeKey();
      say({ type: "key", id: message.id, secret: secret ? encode(secret) : null });
    } else {
      const bound = await links[message.link]?.bind(message.address);
      say({ type: "bound", id: message.id, bound: bound ? { ...bound, binding: encode(bound.binding) } : null });
    }
  };
}

/** After this time without a binding or a key, the executor asks again with the next block. */
const BIND_MS = 5_000;

/** The gateway's end. The links outlast the validators' process, and the runs of the worker. */
export function receiveLinks(count: number, say: (message: FromExecutor) => void) {
  const facts = new Map<number, OwnFacts>();
  const changes = createListeners(console.error);
  const messages = createListeners<Extract<ToExecutor, { type: "fromPeer" }>>(console.error);
  const bindings = createTimedCalls<StateBinding | null>(BIND_MS, null);
  const keys = createTimedCalls<Bytes | null>(BIND_MS, null);
  const linkAt = (link: number): SessionLink => ({
    session: () => facts.get(link)?.session ?? null,
    onFacts(handler) {
      const emit = (): void => handler({ ...NO_FACTS, ...facts.get(link) });
      emit();
      // Also for the changes of another validator, whose new session is not a peer of the executor.
      return changes.add(emit);
    },
    onMessage: (handler) => messages.add((it) => it.link === link && handler(it.peer, decode(it.bytes))),
    send: (peers, bytes) => say({ type: "toPeers", link, peers, bytes: encode(bytes) }),
    bind: (address) => bindings.ask((id) => say({ type: "bind", link, id, address })),
    bridgeKey: () => keys.ask((id) => say({ type: "bridgeKey", link, id })),
    submit: (payload) => say({ type: "submit", link, payload: encode(payload) }),
    // A devnet's validators never prune, and have their seats from the start.
    report: () => undefined,
  });
  say({ type: "started" });
  return {
    links: Array.from({ length: count }, (_, link) => linkAt(link)),
    take(message: ToExecutor): void {
      switch (message.type) {
        case "fromPeer":
          return messages.emit(message);
        case "bound": {
          const { id, bound } = message;
          return bindings.settle(id, bound && { ...bound, binding: decode(bound.binding) });
        }
        case "key":
          return keys.settle(message.id, message.secret === null ? null : decode(message.secret));
        case "facts":
          facts.set(message.link, message.facts);
          return changes.emit();
        case "ended":
          facts.clear();
          bindings.settleAll(null);
          keys.settleAll(null);
          return changes.emit();
      }
    },
  };
}

const encode = (bytes: Bytes): Base64 => Buffer.from(bytes).toString("base64");
const decode = (text: Base64): Bytes => new Uint8Array(Buffer.from(text, "base64"));
