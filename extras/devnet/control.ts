/** The requests that control a devnet: orders for its validators, as its page sends them, and JSON-RPC for its faults. */
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { present } from "@/lib/base/assert";
import { controlIn } from "@/lib/base/pasted";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
import { finalRound, roundsIn } from "@/lib/scenarios/driver/rounds";
import { sleep } from "@/lib/scenarios/driver/sleep";
import { isHealedBy, routineChecks, submissionOf, type Validator } from "@/lib/scenarios/driver/validator";
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import { seatName } from "@/lib/trace/selectors/rounds";
import { type Order, type Outcome, RESTART_MS } from "./protocol";

type Ask = (order: Order) => Promise<Outcome>;

const POLLS = { max: 100, apartMs: 50 };

/** In the order of their seats. @param restarted resolves when the devnet is not restarting */
export async function validatorsOf(
  announced: Announcement,
  restarted = async (): Promise<unknown> => null,
): Promise<Validator[]> {
  const ask: Ask = (order) => restarted().then(() => sendWithRetries(announced, order));
  const views = ((await ask({ type: "list", views: true })).views ?? []).toSorted(([a], [b]) => a - b);
  return views.map(([seat, view]) => {
    const validator = validatorOf(ask, seat, seatName(view, seat));
    routineChecks.set(validator, async (id) => (await ask({ type: "transaction", seat, id })).isRoutine === true);
    return validator;
  });
}

export async function callRpc(url: string, method: string, params: readonly unknown[] = []): Promise<unknown> {
  const { result, error } = await requestJson<{ result?: unknown; error?: { code: number; message: string } }>(url, {
    jsonrpc: "2.0",
    id: 1,
    method,
    params,
  });
  if (error !== undefined) throw refusalOf({ code: error.code, detail: error.message });
  return result;
}

function validatorOf(ask: Ask, seat: number, name: string): Validator {
  const inject: Validator["inject"] = async (fault) =>
    present((await ask({ type: "inject", seat, fault, forMs: FAULT_MS_MAX })).injected, "the fault");
  const view = async () => present(new Map((await ask({ type: "list", views: true })).views).get(seat), "the view");
  /** A view is updated in batches. */
  const untilShown = (isPaused: boolean) => waitFor(async () => ((await view()).mode.type === "paused") === isPaused);
  const end: Validator["heal"] = async (only) => {
    const { faults } = await ask({ type: "list" });
    const ended = faults.filter((active) => active.seat === seat && isHealedBy(only, active));
    for (const { id } of ended) await ask({ type: "heal", seat, id });
    if (ended.some(({ fault }) => fault.type === "pause")) await untilShown(false);
    if (ended.some(({ fault }) => fault.type === "lie"))
      await waitFor(async () => !(await ask({ type: "list" })).recovering?.includes(seat));
  };
  const stored = async (height: number) => (await ask({ type: "block", seat, height })).round ?? null;
  return {
    name,
    inject,
    delay: (delayMs) => inject({ type: "delay", delayMs }),
    pause: () => inject({ type: "pause" }).then(() => untilShown(true)),
    resume: () => end("pause"),
    heal: end,
    async submit(payload, namespace, salt) {
      const order = { type: "submit", seat, ...submissionOf(payload, namespace, salt) } as const;
      const { id, duplicate } = present((await ask(order)).sent, "the transaction");
      return { id, duplicate };
    },
    transaction: async (id) => present((await ask({ type: "transaction", seat, id })).transaction, "the state"),
    recentTransactions: async () => present((await ask({ type: "recent", seat })).recent, "the transactions"),
    blockId: async (height) => (await ask({ type: "block", seat, height })).blockId ?? null,
    exitIdle: async () => void (await ask({ type: "exitIdle", seat })),
    round: (height) => finalRound({ name, view, stored }, height),
    rounds: () => view().then(roundsIn),
    view,
  };
}

/**
 * Waits for the effect of a change. The wait has a limit, because another fault or client can prevent the effect. It never
 * rejects, because the change is in force.
 */
async function waitFor(isReached: () => Promise<boolean>): Promise<void> {
  for (let looks = 0; looks < POLLS.max && !(await isReached().catch(() => true)); looks++) await sleep(POLLS.apartMs);
}

/** Repeats an order while the process of the validators restarts after a crash. A repeated `inject` could follow a later heal. */
async function sendWithRetries(announced: Announcement, order: Order): Promise<Outcome> {
  for (const endMs = performance.now() + RESTART_MS; ; await sleep(POLLS.apartMs)) {
    try {
      return await send(announced, order);
    } catch (error) {
      const isRestarting = error instanceof Error && "code" in error && error.code === "unreachable";
      if (!isRestarting || order.type === "inject" || performance.now() > endMs) throw error;
    }
  }
}

async function send({ url, link }: Announcement, order: Order): Promise<Outcome> {
  const outcome = await requestJson<Outcome>(url + CONTROL_PATH, {
    secret: controlIn(new URL(link).hash.slice(1)),
    order,
  });
  if (outcome.refused !== undefined) throw refusalOf(outcome.refused);
  return outcome;
}

/** MSW in the test's process intercepts `fetch` and `node:http`. It passes a request with this media type, as for its own `bypass`. */
export const OWN_HEADERS = { accept: "*/*, msw/passthrough", "content-type": "application/json" };

/** Tests often replace `fetch`, or give it a proxy. Each request has its own connection, because outages and restarts close idle ones. */
export function requestDirectly(url: string, body?: object, signal?: AbortSignal): Promise<IncomingMessage> {
  const options = { method: body ? "POST" : "GET", agent: false, headers: OWN_HEADERS, signal };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end(JSON.stringify(body)));
}

export async function requestJson<Reply>(url: string, body?: object): Promise<Reply> {
  const response = await requestDirectly(url, body).catch((cause: Error) => {
    throw new Error(`The devnet does not respond: ${cause.message}.`, { cause });
  });
  const reply = await text(response);
  if (response.statusCode === 200) return JSON.parse(reply);
  const problem = response.headers["content-type"]?.includes("json") && JSON.parse(reply);
  throw refusalOf({ code: response.statusCode, detail: reply, ...problem });
}

const refusalOf = ({ code, detail }: { code: string | number; detail: string }): Error =>
  Object.assign(new Error(`The devnet refused (${code}): ${detail}.`), { code });
