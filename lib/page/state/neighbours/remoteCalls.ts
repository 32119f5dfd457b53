/** Passes commands and questions to a validator in another tab, and serves those for the validators of this page. */
import { createCalls } from "@/lib/base/calls";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { type NodeClient, NodeError } from "@/lib/validator/session/node";
import type { Controlled } from "@/lib/validator/session/ownSeats";
import { createSeatCommands } from "@/lib/validator/session/seatCommands";
import type { Announced, Announcement, Message } from "./messages";

export interface RemoteCalls {
  control(seat: Announced): Controlled;
  take(message: Exclude<Message, Announcement>): void;
}

export interface RemoteCallsDeps {
  readonly pageId: string;
  readonly send: (message: Message) => void;
  /** The validator of this page that has the session ID. */
  readonly nodeOf: (session: string) => Pick<NodeClient, "ask" | "post"> | undefined;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

/** A tab that is silent for this long was closed, or the browser has frozen it. */
const RESPONSE_MS = 15_000;

export function createRemoteCalls({ pageId, send, nodeOf, after }: RemoteCallsDeps): RemoteCalls {
  const calls = createCalls<unknown>();

  const remoteNode = (session: string): Pick<NodeClient, "ask" | "post"> => ({
    post: (message) => send({ type: "post", session, message }),
    ask(question) {
      let cancel = (): void => undefined;
      const response = calls.ask((id) => {
        cancel = after(RESPONSE_MS, () =>
          calls.fail(id, new NodeError("unreachable", "the other tab does not respond")),
        );
        send({ type: "ask", session, from: pageId, id, question });
      });
      return response.finally(() => cancel()) as Promise<never>;
    },
  });

  function serve({ session, from: to, id, question }: Extract<Message, { type: "ask" }>): void {
    nodeOf(session)
      ?.ask(question)
      .then(
        (response) => send({ type: "response", to, id, response }),
        ({ code = "crash", message }) => send({ type: "refusal", to, id, code, detail: message }),
      );
  }

  return {
    control({ session, purpose, view }) {
      const node = () => remoteNode(session);
      const state = { view: { ...BEFORE_ALL, ...view }, left: false, self: { purpose } };
      return { store: { getState: () => state }, node, seats: createSeatCommands(node, async () => undefined) };
    },
    take(message) {
      if (message.type === "post") nodeOf(message.session)?.post(message.message);
      else if (message.type === "ask") serve(message);
      else if (message.to !== pageId) return;
      else if (message.type === "response") calls.settle(message.id, message.response);
      else calls.fail(message.id, new NodeError(message.code, message.detail));
    },
  };
}
