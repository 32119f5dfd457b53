/** The validator's side of `amend`, `seats remove`, `seats withdraw` and `revive`: what each request would do (P41, P43). */
import { isStuckWithout, stuckIn, type Vitals } from "@/extras/headless/cli/validator/readiness";
import { conflictIn } from "@/extras/headless/ethereum/bridgeHealth";
import { NodeError } from "@/lib/client/nodeError";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";
import { type AmendmentInput, changesOf, describeChange, readAmendment } from "@/lib/trace/amendments";
import type { ParamChange } from "@/lib/trace/paramChanges";
import { amendmentWarnings } from "@/lib/trace/texts/amendmentWarnings";
import { endingLines, lossOf, removalEffect, replacedIn, revivalOutlook } from "@/lib/trace/texts/requestText";
import type { RequestView, TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { tableOf, validatorKey } from "@/lib/validator/session/seatsApi";

export interface Plan {
  /** All that the request does, in sentences. */
  readonly effect: string;
  /** Null if the table is already as the request asks, and the request replaces or corrects no other. */
  readonly request: RequestView | null;
  /** For an amendment or a removal. */
  readonly motion?: NamedMotion | undefined;
}

export interface NamedMotion {
  readonly id: string;
  readonly isInEffect: boolean;
  /** Set if it is in effect and replaces no request, but an amendment that this validator has signed can still undo it. */
  readonly canBeUndone?: true;
  /** The IDs of this validator's earlier requests that the request ends. */
  readonly replaced: readonly string[];
  readonly changes?: readonly ParamChange[];
}

/** @param dryRun asks the validator, and rejects if it would refuse the request */
export async function planAmendment(
  view: View,
  input: AmendmentInput,
  dryRun: (request: RequestView) => Promise<unknown>,
): Promise<Plan> {
  const amendment = readAmendment(input);
  if (!amendment.ok) throw new NodeError("refused", amendment.error);
  const table = tableOf(view);
  const motion = { type: "amend", amendment: amendment.value } as const;
  const checked = changesOf(table, amendment.value, replacedIn(view, { type: "motion", motion }).length > 0);
  if (!checked.ok) throw new NodeError("refused", checked.error);
  const changes = checked.value;
  // A mistyped key must not look like a revoked one.
  const idle = amendment.value.keys
    .filter(({ list, key, isListed }) => isListed === (table.params[list]?.includes(key) ?? false))
    .map(({ list, key, isListed }) => `${key} is ${isListed ? "already" : "not"} among the ${list}.`);
  const lines =
    changes.length === 0
      ? [...idle, "The table already has these values."]
      : [
          "The amendment changes:",
          ...changes.map((it) => `  ${describeChange(it)}`),
          ...idle,
          ...amendmentWarnings(changes),
        ];
  const plan = planOf(view, motion, changes.length === 0, lines.join("\n"), { changes });
  if (plan.request !== null) return plan;
  // Only the validator knows whether it has signed a withdrawn amendment that the present values would correct.
  const request = { type: "motion", motion } as const;
  try {
    await dryRun(request);
    const named: NamedMotion | undefined = plan.motion && { ...plan.motion, canBeUndone: true };
    return { request, motion: named, effect: `${plan.effect}\n${CORRECTS}` };
  } catch (error) {
    if (error instanceof NodeError && ["refused", "no-seat"].includes(error.code)) return plan;
    throw error;
  }
}

const CORRECTS =
  "An amendment that this validator has signed can still change them. The request then asks to restore them.";

export function planRemoval(view: View, key: PublicKey): Plan {
  const table = tableOf(view);
  const among = ({ validators }: Pick<TableView, "validators">) =>
    validators.find(({ signingKey }) => signingKey === key);
  const former = among(table) === undefined ? view.past.map(among).findLast((found) => found) : undefined;
  if (former === undefined) validatorKey(table, key);
  const seat = table.validators.findIndex(({ signingKey }) => signingKey === key);
  const effect = former ? `${former.name} has no seat any more.` : removalEffect(table, seat);
  return planOf(view, { type: "remove", key }, former !== undefined, effect);
}

function planOf(view: View, motion: Motion, isInEffect: boolean, effect: string, more?: Partial<NamedMotion>): Plan {
  const request = { type: "motion", motion } as const;
  const replaced = replacedIn(view, request).map(({ id }) => id);
  // A request that changes nothing never becomes final, so it ends only this validator's requests.
  const ending = endingLines(view, request).slice(0, isInEffect ? replaced.length : undefined);
  return {
    effect: [effect, ...ending].join("\n"),
    request: isInEffect && replaced.length === 0 ? null : request,
    motion: { id: motionIdOf(motion), isInEffect, replaced, ...more },
  };
}

/** Refuses until the table has been stuck at one block for some seconds, because a request ends when the tip changes. */
export function planRevival(vitals: Vitals, absent: readonly string[], acceptsLoss = false): Plan {
  const { view } = vitals;
  const table = tableOf(view);
  if (view.halt !== null) throw new NodeError("not-stuck", HALTED);
  const without = [...new Set(absent.map((validator) => validatorKey(table, validator)))].sort();
  if (stuckIn(vitals) === null && !isStuckWithout(vitals, table, without)) throw new NodeError("not-stuck", NOT_STUCK);
  const outlook = revivalOutlook(table, view, without);
  const { effect, warning } = outlook;
  const danger = dangerOf(vitals, warning !== null);
  const loss = danger ?? lossOf(outlook, view.tip);
  if (loss !== null && !acceptsLoss)
    throw new NodeError(loss.code, `${loss.detail}. ${loss.remedy}. To revive it anyway, add --accept-loss`);
  return {
    effect: [effect, warning, danger && `Warning: ${danger.detail}.`].filter((line) => line !== null).join("\n"),
    request: { type: "revive", tipId: view.tip.id, without },
  };
}

const HALTED =
  "This validator has halted at a fork, which no revival can undo. Create a new table without the faulty validators";
const FIND_BLOCKS = "First start a gateway or an observer that has the newer blocks, if necessary from a backup";

/** What a revival from this tip can lose beyond its newest blocks. @param mayLoseBlocks too few stores survive */
function dangerOf({ view, execution }: Vitals, mayLoseBlocks: boolean) {
  const conflict = conflictIn(execution);
  if (conflict !== null) {
    const detail = `${conflict}, so the revived table would sign no output, and its bridge would end`;
    return { code: "portal-conflict", detail, remedy: FIND_BLOCKS };
  }
  if (!mayLoseBlocks) return null;
  if (view.tip.height === 0) {
    const detail = "no connected peer has a block, so the revival would start a second chain under the same network ID";
    return { code: "no-chain", detail, remedy: `${FIND_BLOCKS}, or write a new genesis file` };
  }
  if (tableOf(view).params.evm?.l1 === undefined || execution?.status?.bridge?.isFrozen) return null;
  if (execution?.newestOutput !== undefined && !execution.l1Error) return null;
  const why = execution?.l1Error ?? "its Ethereum chain has not loaded, or has no portal yet";
  const detail = `this validator cannot tell whether the portal has an output that the chain lacks: ${why}`;
  return { code: "portal-unread", detail, remedy: "Check --l1-url and the validator's log, and run the command again" };
}

const NOT_STUCK =
  "lost stores do not keep this table from a quorum, as far as this validator can see. First start every validator, with its key file and an empty folder if it has lost its store. If a connected validator does not vote, name it with --without";

const ID_CHARS_MIN = 4;

/** The one request whose ID begins with the given text. */
export function requestNamed({ agenda }: View, given: string): View["agenda"]["requests"][number] {
  const start = given.trim().toLowerCase();
  const [first, second] = agenda.requests.filter(({ id }) => start.length >= ID_CHARS_MIN && id.startsWith(start));
  if (first !== undefined && second === undefined) return first;
  const want = first === undefined ? "the ID of one of this validator's requests" : "more of the ID";
  throw new NodeError("unknown-request", `got ${given.slice(0, 80)}, want ${want}, as \`seats list\` prints it`);
}
