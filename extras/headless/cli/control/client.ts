/** The commands' side of the control socket: asks a running validator, has the operator confirm, and waits for a result. */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { describeFileError } from "@/lib/base/fileError";
import { codeOf } from "@/lib/base/files/processes";
import { heldUpLines } from "./heldUp";
import { approvalLines } from "./listing";
import type { Refusal, SeatsRequest, SeatsResponse, SeatsState } from "./seats";
import { askControl } from "./socket";

export interface Control {
  readonly folder: string;
  readonly json: boolean;
  /** Whether the operator must confirm a request first. */
  readonly mustAsk: boolean;
}

export const isAtTerminal = (): boolean => process.stdin.isTTY && process.stdout.isTTY;

/** Only the owner of the data folder can listen on this socket. */
export const send = async ({ folder }: Control, request: SeatsRequest): Promise<SeatsResponse> =>
  (await askControl(folder, request).catch((error) => unreached(folder, error))) as SeatsResponse;

function unreached(folder: string, error: unknown): SeatsResponse {
  if (codeOf(error) === "ENOENT" || codeOf(error) === "ECONNREFUSED")
    return { error: { code: "not-running", detail: `no validator is running with the data folder ${folder}` } };
  return {
    error: { code: "unreachable", detail: `cannot reach the validator of ${folder}: ${describeFileError(error)}` },
  };
}

export type Reviewed = Extract<SeatsRequest, { action: "vouch" | "hand-over" | "amend" | "remove" | "revive" }>;

/** Prints the request's effect, and sends the request. After a confirmation, the validator accepts only that effect. */
export async function commit(control: Control, request: Reviewed): Promise<SeatsResponse> {
  const shown = control.mustAsk && !request.dryRun ? await send(control, { ...request, dryRun: true }) : null;
  if (shown !== null && "error" in shown) return shown;
  const expect = shown?.motion?.isInEffect ? undefined : shown?.effect;
  if (expect !== undefined && !(await confirm(`${expect}\nContinue? [y/N] `)))
    return {
      error: { code: "declined", detail: `nothing was done${isAtTerminal() ? "" : "; a script can pass --yes"}` },
    };
  const response = await send(control, { ...request, expect });
  if (!("error" in response) && expect === undefined) say(control, response.effect ?? "");
  return response;
}

/** Ctrl+C and Ctrl+D decline. */
export function confirm(question: string): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  return new Promise<boolean>((decide) => {
    terminal.once("close", () => decide(false));
    terminal.question(question, (response) => decide(/^y(es)?$/i.test(response.trim())));
  }).finally(() => terminal.close());
}

export const DRY_RUN = "Nothing was done (--dry-run).";

/** Asks for an amendment or a removal. Resolves to the exit code. */
export async function move(
  control: Control,
  request: Extract<Reviewed, { action: "amend" | "remove" }>,
  wait: boolean,
): Promise<number> {
  const first = await commit(control, request);
  if ("error" in first || first.motion === undefined) return finish(control, first);
  const { id, isInEffect } = first.motion;
  const isOver = ({ requests }: SeatsState) => !requests.some((it) => it.id === id);
  // A request for the present values is held while a signed amendment can still change them.
  if (isInEffect && (!wait || request.dryRun || isOver(first))) return finish(control, first);
  const progress = (state: SeatsState) => approvalLines(state, id);
  if (request.dryRun || !wait) return finish(control, first, ...progress(first), request.dryRun ? DRY_RUN : STORED);
  // The validator keeps a correction even if the amendment that it corrects has expired.
  async function isNeedless(): Promise<boolean> {
    const state = await send(control, { ...request, dryRun: true });
    return !("error" in state) && state.motion?.isInEffect === true && !state.motion.canBeUndone;
  }
  await follow(control, progress, (state) => isOver(state) || (isInEffect && isNeedless()));
  const last = await send(control, { ...request, dryRun: true });
  if ("error" in last || last.motion?.isInEffect) return finish(control, last, "It has taken effect.");
  return finish(control, {
    error: {
      code: "ended",
      detail: "the request was withdrawn, replaced, overtaken by another amendment, or has expired",
    },
  });
}

const STORED = "The request is stored for 7 days, and takes effect when a quorum of operators has made it.";

export const POLL_MS = 250;

type Progress = (state: SeatsState) => readonly string[];
type IsDone = (state: SeatsState) => boolean | Promise<boolean>;

/** The committee waits 30 s for a newcomer that does not bind its key. */
const HANDOVER_MS = 120_000;

/** B2: waits until the validator has lost its seat, and the bridge no longer needs its vote. Resolves to the exit code. */
export async function awaitHandover(control: Control): Promise<number> {
  const untilMs = performance.now() + HANDOVER_MS;
  const isGone = ({ self, seats }: SeatsState) => seats.every(({ signingKey }) => signingKey !== self.signingKey);
  const isDone = (state: SeatsState) => isGone(state) && !state.bridge?.heldUp;
  const last = await follow(
    control,
    (state) =>
      isGone(state)
        ? ["The seat is given up. Keep this validator running: the bridge's handover may need its vote."]
        : ["This validator now offers its seat, and waits for the others.", ...heldUpLines(state)],
    isDone,
    untilMs,
  );
  if ("error" in last || isDone(last))
    return finish(control, last, "The seat is given up, and this validator can be stopped.");
  const detail = `not done after ${HANDOVER_MS / 1_000} s, but the request stays: keep this validator running until \`seats list\` shows neither its seat nor a change that waits`;
  return refuse(control, { code: "pending", detail });
}

/**
 * Prints the progress whenever it changes, until the validator's state is done. Outlasts restarts of the validator.
 * @param untilMs after this time, the next response is returned in any case
 */
export function follow(control: Control, progress: Progress, isDone: IsDone): Promise<SeatsState>;
export function follow(control: Control, progress: Progress, isDone: IsDone, untilMs: number): Promise<SeatsResponse>;
export async function follow(
  control: Control,
  progress: Progress,
  isDone: IsDone,
  untilMs = Number.POSITIVE_INFINITY,
): Promise<SeatsResponse> {
  for (let shown = ""; ; await sleep(POLL_MS)) {
    const state = await send(control, { action: "list" });
    // A validator that is starting has no agenda yet, and so no releases.
    if (!("error" in state) && state.releases.length !== 0 && (await isDone(state))) return state;
    if (performance.now() >= untilMs) return state;
    const text = "error" in state ? `Still waiting: ${state.error.detail}.` : progress(state).join("\n");
    if (text !== shown) say(control, text);
    shown = text;
  }
}

export function say({ json }: Control, text: string): void {
  if (!json && text !== "") console.log(text);
}

/** Prints the response as JSON, or else these lines or the error. Returns the exit code. */
export function finish(control: Control, response: SeatsResponse, ...lines: readonly string[]): number {
  if ("error" in response) return refuse(control, response.error);
  if (control.json) console.log(JSON.stringify(response));
  say(control, lines.join("\n"));
  return 0;
}

/** The seats API words these errors for a tab. */
const DETAILS: Readonly<Record<string, string>> = {
  "no-seat": "this process has no seat: run the command on a validator",
  seated: "this process already has a seat",
  malformed: "the validator does not understand this request: restart it with the release of this command",
};

export function refuse({ json }: Control, { code, detail: given }: Refusal): number {
  const detail = DETAILS[code] ?? given;
  if (json) console.log(JSON.stringify({ error: { code, detail } }));
  else console.error(`${code}: ${detail}`);
  return 1;
}
