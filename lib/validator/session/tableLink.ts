/** E17: the session's end of the link to the executor of its Ethereum chain. The link outlasts the session's workers. */
import { createListeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { type ExecutionProgress, progressOf, type TableFacts, type TableLink } from "@/lib/validator/port/execution";
import type { ToExecutor } from "@/lib/validator/port/port";
import type { NodeClient } from "./node";

/** The link reports facts only once a table with state certificates runs. That of a sandbox or a replay never does. */
export const tableLinkOf = (session: { readonly tableLink?: TableLink }): TableLink =>
  session.tableLink ?? createTableLink(() => undefined).link;

export interface TableLinkEnd {
  readonly link: TableLink;
  take(report: ToExecutor): void;
  /** The session has a new worker. */
  renew(): void;
  /** The session has closed its worker. */
  suspend(): void;
}

const SALT_BYTES = 12;

export function createTableLink(node: () => NodeClient | undefined): TableLinkEnd {
  const onFacts = createListeners<TableFacts>(sayMistake);
  const onMessage = createListeners<ToExecutor & { type: "fromExecutor" }>(sayMistake);
  let facts: TableFacts | null = null;
  let progress: ExecutionProgress | null = null;

  function emit(next: TableFacts): void {
    facts = next;
    onFacts.emit(next);
  }

  function renew(): void {
    if (progress !== null) node()?.post({ type: "executed", progress });
  }

  const link: TableLink = {
    onFacts(handler) {
      const remove = onFacts.add(handler);
      let isStopped = false;
      queueMicrotask(() => {
        if (!isStopped && facts !== null) handler(facts);
      });
      return () => {
        isStopped = true;
        remove();
      };
    },
    onMessage: (handler) => onMessage.add(({ peer, bytes }) => handler(peer, bytes)),
    send: (peers, bytes) => node()?.post({ type: "toExecutors", peers, bytes }),
    async bind(address) {
      const asked = node()?.ask({ type: "bind", address });
      return (await asked?.catch(() => null))?.binding ?? null;
    },
    async bridgeKey() {
      const asked = node()?.ask({ type: "bridgeKey" });
      return (await asked?.catch(() => null))?.secret ?? null;
    },
    submit(payload) {
      node()?.post({ type: "bridgeMessage", payload, salt: crypto.getRandomValues(new Uint8Array(SALT_BYTES)) });
    },
    report(next) {
      progress = progressOf(next);
      renew();
    },
  };
  return {
    link,
    take: (report) => (report.type === "tableFacts" ? emit(report.facts) : onMessage.emit(report)),
    renew,
    suspend() {
      if (facts !== null) emit({ ...facts, signingKey: null, peers: [] });
    },
  };
}
