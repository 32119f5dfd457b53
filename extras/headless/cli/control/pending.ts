/** P41, P43: the parameters, releases and requests of a table, as the commands print them with --json. */
import { stuckDetail, stuckIn, type Vitals } from "@/extras/headless/cli/validator/readiness";
import type { Height, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Motion } from "@/lib/protocol/chain/standing";
import { amendableValues } from "@/lib/trace/paramChanges";
import type { RequestView, StuckView } from "@/lib/trace/trace";
import { describeRequest, motionLines, revivalOutlook } from "@/lib/validator/session/requestText";
import { tableOf } from "@/lib/validator/session/seatsApi";

export interface Pending {
  readonly height: Height;
  readonly quorum: number;
  /** The values in effect that an amendment can set. */
  readonly params: Readonly<Record<string, string>>;
  /** Null if the table has no such list. */
  readonly submitters: readonly PublicKey[] | null;
  readonly readers: readonly PublicKey[] | null;
  /** By seat. Null until the validator has named its release on a link. */
  readonly releases: readonly (string | null)[];
  /** This validator's requests. */
  readonly requests: readonly {
    readonly id: string;
    readonly type: RequestView["type"];
    readonly text: string;
    readonly expiresAt: string;
  }[];
  /** The amendments and removals of all connected validators. */
  readonly motions: readonly {
    readonly id: string;
    readonly type: Motion["type"];
    readonly lines: readonly string[];
    readonly approvedBy: readonly Seat[];
    readonly obstacle: string | null;
  }[];
  readonly stuck: (StuckView & { readonly detail: string }) | null;
  /** True while lost stores keep the connected validators from a quorum, also before `stuck` reports it. */
  readonly isLacking: boolean;
  /** The operators that have asked for a revival, each with the validators that it leaves out. */
  readonly revivers: readonly { readonly seat: Seat; readonly without: readonly PublicKey[] }[];
  /** The validators that this validator's revival waits for; null if its operator has not asked for one. */
  readonly revivalWaitsFor: readonly Seat[] | null;
}

export function pendingOf(vitals: Vitals): Pending {
  const { view } = vitals;
  const table = tableOf(view);
  const { releases, requests, motions, revivers } = view.agenda;
  const stuck = stuckIn(vitals);
  const revival = requests.map(({ request }) => request).find((request) => request.type === "revive");
  return {
    height: view.tip.height,
    quorum: table.q,
    params: amendableValues(table.params),
    submitters: table.params.submitters ?? null,
    readers: table.params.readers ?? null,
    releases,
    requests: requests.map(({ id, request, expiresAtMs }) => ({
      id,
      type: request.type,
      text: describeRequest(table, request),
      expiresAt: new Date(expiresAtMs).toISOString(),
    })),
    motions: motions.map(({ id, motion, seats, obstacle }) => ({
      id,
      type: motion.type,
      lines: motionLines(table, motion),
      approvedBy: seats,
      obstacle,
    })),
    stuck: stuck && { ...stuck, detail: stuckDetail(table, stuck) },
    isLacking: view.agenda.stuck !== null,
    revivers,
    revivalWaitsFor: revival === undefined ? null : revivalOutlook(table, view, revival.without).waitingFor,
  };
}
