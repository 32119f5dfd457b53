/** P41: passes the user's requests to the validator, and responds when they are durable. */

import type { RequestView } from "@/lib/trace/trace";
import { validateRequest } from "@/lib/validator/machine/requests/requests";
import type { NodeResponse, Question } from "@/lib/validator/port/port";
import { agendaViewOf } from "@/lib/validator/recording/agenda";
import type { Runner } from "@/lib/validator/runtime/runner";

const error = (code: string, detail: string): NodeResponse => ({ type: "error", code, detail });

export async function takeRequest(
  runner: Runner,
  question: Extract<Question, { type: "request" | "retract" }>,
): Promise<NodeResponse> {
  const { seat, requests } = agendaViewOf(runner.node);
  if (question.type === "retract") {
    if (!requests.some(({ id }) => id === question.id))
      return error("unknown-request", `got ${question.id.slice(0, 80)}, want the ID of a request of this validator`);
    runner.retract(question.id);
  } else {
    if (seat === null) return error("no-seat", "got a tab without a seat, want one of a validator");
    const thrown = pass(runner, question.request, question.dryRun === true);
    if (thrown !== undefined) return error("refused", thrown);
  }
  return (await runner.requestsStored())
    ? { type: question.type, agenda: agendaViewOf(runner.node) }
    : error("stopped", "the validator stopped before it had stored the request");
}

/** Returns why the validator refuses the request, or undefined. The seats API has checked a vouch and a handover. */
function pass(runner: Runner, request: RequestView, isDryRun: boolean): string | undefined {
  if (request.type === "motion" || request.type === "revive") {
    const asked = request.type === "motion" ? request.motion : request;
    return isDryRun ? validateRequest(runner.node, asked) : runner.request(asked);
  }
  if (isDryRun) return undefined;
  if (request.type === "vouch") runner.vouch(request.key, request.scope);
  else runner.handOver(request.successor);
  return undefined;
}
