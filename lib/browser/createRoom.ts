/** Creates a table's room on a server, for an app and for the dashboard. */
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { parse } from "@/lib/network/signaling/fields";
import { type Created, createdSchema } from "@/lib/network/signaling/messages";
import { problemSchema } from "@/lib/network/signaling/problem";
import { type UserError, userErrorOf, userErrorOfProblem } from "@/lib/trace/texts/userError";
import { withRetries } from "./withRetries";

const REQUEST_MS = 10_000;

/** The usual text promises retries, which only a tab at a table makes. */
export const uncreated = (cause: unknown): UserError => ({
  ...userErrorOf("unreachable", messageOf(cause)),
  text: "No table was opened. Check your connection, and try again.",
});

/**
 * @param origin of the server; empty for the page's own
 * @param request the body of `POST /api/rooms`
 */
export async function createRoom(
  fetch: typeof globalThis.fetch,
  origin: string,
  request: object,
  headers = {},
): Promise<Result<Created, UserError>> {
  const unreachable = (cause: unknown) => err(uncreated(cause));
  try {
    const response = await withRetries(() =>
      fetch(`${origin}/api/rooms`, {
        method: "POST",
        headers: { "content-type": "application/json", ...headers },
        body: JSON.stringify(request),
        signal: AbortSignal.timeout(REQUEST_MS),
      }),
    );
    const reply: unknown = await response.json();
    if (!response.ok) {
      const problem = parse(problemSchema, reply);
      return problem.ok ? err(userErrorOfProblem(problem.value)) : unreachable(`got status ${response.status}`);
    }
    const created = parse(createdSchema, reply);
    return created.ok ? ok(created.value) : unreachable(created.error.detail);
  } catch (cause) {
    return unreachable(cause);
  }
}
