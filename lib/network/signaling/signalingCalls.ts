/**
 * The HTTP requests of the signaling client. Responses are validated like requests are on the server. A request without a
 * valid response results in the problem `unreachable`, which is retryable.
 */

import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { VERSION } from "@/lib/base/version";
import { UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import { parse, type RoomCode } from "./fields";
import { REPORTS_LINKS_HEADER } from "./links";
import {
  type Join,
  type Joined,
  joinedSchema,
  joinSchema,
  type Signal,
  type SignalResponse,
  signalResponseSchema,
  signalSchema,
  toJson,
} from "./messages";
import { BY_CODE_HEADER, GENESIS_HEADER, RELEASE_HEADER } from "./presence";
import { type Problem, problemOf, problemSchema, type Refusal, refuse } from "./problem";
import { responseJson } from "./responseJson";

export interface SignalingCalls {
  /**
   * @param reportsLinks whether the session will report its links
   * @param isByCode whether the session has no link with a network ID
   */
  join(room: RoomCode, body: Join, reportsLinks: boolean, isByCode?: boolean): Promise<Result<Joined, Problem>>;
  signal(room: RoomCode, body: Signal): Promise<Result<SignalResponse, Problem>>;
  /** Sends a last request that completes even if the page is unloaded; its response is ignored. */
  sendLast(room: RoomCode, body: Signal): void;
}

type Init = Omit<RequestInit, "headers"> & { readonly headers?: Readonly<Record<string, string>> };

/** Timeout of a request. */
const REQUEST_MS = 10_000;

export function createCalls(origin: string, fetch: typeof globalThis.fetch): SignalingCalls {
  const post = (room: RoomCode, endpoint: "join" | "signal", body: unknown, { headers, ...init }: Init = {}) =>
    fetch(`${origin}/api/rooms/${room}/${endpoint}`, {
      method: "POST",
      headers: { "content-type": "application/json", ...headers },
      body: JSON.stringify(body),
      ...init,
    });

  async function call(
    room: RoomCode,
    endpoint: "join" | "signal",
    body: unknown,
    headers: Init["headers"] = {},
  ): Promise<Result<unknown, Problem>> {
    try {
      const [response, reply] = await inTime(async (signal) => {
        const response = await post(room, endpoint, body, { headers, signal });
        return [response, await responseJson(response)] as const;
      });
      if (response.ok) return ok(reply);
      const problem = parse(problemSchema, reply);
      return problem.ok ? err(problem.value) : unreachable(`got status ${response.status} without problem details`);
    } catch (cause) {
      return unreachable(messageOf(cause));
    }
  }

  return {
    async join(room, body, reportsLinks, isByCode) {
      const headers = {
        [GENESIS_HEADER]: String(UNBOUNDED_LOG_VERSION),
        [RELEASE_HEADER]: VERSION,
        ...(reportsLinks && { [REPORTS_LINKS_HEADER]: "1" }),
        ...(isByCode && { [BY_CODE_HEADER]: "1" }),
      };
      const response = await call(room, "join", toJson(joinSchema, body), headers);
      return response.ok ? understood(parse(joinedSchema, response.value)) : response;
    },
    async signal(room, body) {
      const response = await call(room, "signal", toJson(signalSchema, body));
      return response.ok ? understood(parse(signalResponseSchema, response.value)) : response;
    },
    sendLast(room, body) {
      const signal = AbortSignal.timeout(REQUEST_MS);
      post(room, "signal", toJson(signalSchema, body), { keepalive: true, signal }).catch(() => {
        // The server removes the session after its timeout instead.
      });
    },
  };
}

/**
 * Settles after {@link REQUEST_MS} at the latest. The signal alone is no guarantee: on Node a request that was under way
 * while the process stood still for twenty seconds has never settled, and all later messages waited for it.
 */
async function inTime<T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const connection = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, fail) => {
    timer = setTimeout(() => {
      fail(new Error(`got no response within ${REQUEST_MS / 1_000} s`));
      connection.abort();
    }, REQUEST_MS);
  });
  try {
    return await Promise.race([request(connection.signal), late]);
  } finally {
    clearTimeout(timer);
  }
}

function understood<T>(read: Result<T, Refusal>): Result<T, Problem> {
  if (read.ok) return read;
  // P1: a retry cannot help with a parameter of a later release.
  const unknown = /\.params: got (".*"), want no such field$/.exec(read.error.detail)?.[1];
  if (unknown === undefined) return unreachable(`got a response in an unexpected format: ${read.error.detail}`);
  return err(problemOf(refuse("wrong-version", `unknown parameter ${unknown}: this table needs a later release`)));
}

const unreachable = (detail: string): Result<never, Problem> => err(problemOf(refuse("unreachable", detail)));
