/** The stages of a transaction on its way into the chain, with the times at which this tab saw them. */
import { roundInEra } from "@/lib/protocol/chain/era";
import type { TxId } from "@/lib/protocol/chain/ids";
import { calledIn } from "@/lib/trace/selectors/names";
import type { TraceEvent } from "@/lib/trace/trace";

export interface TxStage {
  readonly name: "known" | "proposed" | "attested" | "final";
  readonly words: string;
  /** Milliseconds since the Unix epoch; null if this tab was not there, or has forgotten it. */
  readonly atMs: number | null;
  /** Since the first stage whose time is known. */
  readonly sinceMs: number | null;
}

/** The block that a transaction is final in. */
export interface ItsBlock {
  readonly id: string;
  readonly height: number;
  /** The round of its first proposal. */
  readonly round: number;
  readonly proposer: number;
}

/** What this page noted of a transaction that it submitted itself. */
export interface OwnTimes {
  readonly submittedAt: number;
  readonly doneAt: Readonly<Partial<Record<"proposed" | "attested" | "final", number>>>;
}

/**
 * @param events of this tab, oldest first
 * @param block null while it is not final
 * @param own null if it was submitted elsewhere
 */
export function txStages(
  events: readonly TraceEvent[],
  id: TxId,
  block: ItsBlock | null,
  own: OwnTimes | null,
  validators: readonly { readonly name: string }[] | undefined,
): readonly TxStage[] {
  const known = events.find((event) => event.type === "pooled" && event.ids.includes(id));
  const times = {
    known: own?.submittedAt ?? known?.at,
    proposed: timeOf(events, (event) => event.type === "proposed" && event.blockId === block?.id),
    attested: timeOf(events, (event) => certifies(event, block?.id)),
    final: timeOf(events, (event) => event.type === "final" && !event.synced && event.block.id === block?.id),
  };
  const words = {
    known: own === null ? "Reached this tab" : "Submitted here",
    proposed:
      block === null
        ? "Proposed"
        : `Proposed by ${calledIn(validators, block.proposer)}, round ${roundInEra(block.round)}`,
    attested: "Attested by a quorum",
    final: block === null ? "Final" : `Final in #${block.height}`,
  };
  const at = (name: TxStage["name"]) => times[name] ?? (name === "known" ? undefined : own?.doneAt[name]) ?? null;
  const firstMs = NAMES.map(at).find((atMs) => atMs !== null) ?? null;
  return NAMES.map((name) => {
    const atMs = at(name);
    const sinceMs = atMs === null || firstMs === null ? null : Math.max(0, atMs - firstMs);
    return { name, words: words[name], atMs, sinceMs };
  });
}

const NAMES = ["known", "proposed", "attested", "final"] as const;

const timeOf = (events: readonly TraceEvent[], isIt: (event: TraceEvent) => boolean): number | undefined =>
  events.find(isIt)?.at;

const certifies = (event: TraceEvent, blockId: string | undefined): boolean =>
  event.type === "certified" && event.certificate.type === "attest" && event.certificate.blockId === blockId;
