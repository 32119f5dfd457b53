/** P41, P43: what a node knows about the requests of all operators, for commands and the page. */
import type { Height, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";
import { WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import { requestIdOf, requestsOf } from "@/lib/validator/machine/state/requestState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Request } from "@/lib/validator/records/requests";
import { moversOf, obstacleOf } from "./motions";
import { heldSeat, participantsOf, planOf, type Stuck, stuckOf, weakenedOf } from "./reviving";

export interface Agenda {
  /** By seat. Null without a link, and `older` for a release before 1.2.0, which does not name itself. */
  readonly releases: readonly (string | null)[];
  /** The linked peers without a seat that would have to upgrade after an amendment. */
  readonly olderObservers: number;
  /** This operator's requests. */
  readonly requests: readonly { readonly id: string; readonly request: Request; readonly expiresAtMs: number }[];
  /** False while a change of the requests is being written. */
  readonly isStored: boolean;
  /** The motions of all linked validators. `obstacle` says why this node would not sign now. */
  readonly motions: readonly {
    readonly id: string;
    readonly motion: Motion;
    readonly seats: readonly Seat[];
    readonly obstacle: string | null;
  }[];
  readonly stuck: Stuck | null;
  /** Present instead of `stuck` while the other linked validators claim to be a quorum. */
  readonly weakened?: Stuck;
  /** The validators that have asked for a revival after this node's tip. */
  readonly revivers: readonly { readonly seat: Seat; readonly without: readonly PublicKey[] }[];
  /** Present once every participant of this operator's revival has asked for it. */
  readonly plan: { readonly height: Height; readonly carriedId: string | null; readonly survivors: number } | null;
}

export function agendaOf(node: NodeState): Agenda {
  const { table, seating, core } = node;
  const { requests } = seating;
  const own = heldSeat(node);
  const linked = [...node.peers.values()].filter(({ network }) => network === "ours");
  const seated = linked.flatMap(({ seat, standing, level }) => (seat === null ? [] : [{ seat, standing, level }]));
  const releaseOf = (seat: Seat): string | null => {
    const peer = seated.find((each) => each.seat === seat);
    return peer === undefined ? null : peer.level < WIRE_LEVEL.amendments ? "older" : (peer.standing?.release ?? null);
  };
  const all = [
    ...[...requests.motions.values()].map(({ motion }) => motion),
    ...seated.flatMap(({ standing }) => standing?.motions ?? []),
  ];
  const revivals = new Map(seated.map(({ seat, standing }) => [seat, standing?.revival]));
  if (own !== null) revivals.set(own, requests.revival);
  const stuck = stuckOf(node);
  const weakened = stuck === null ? weakenedOf(node) : null;
  return {
    releases: table.validators.map((_, seat) => (seat === own ? requests.release : releaseOf(seat))),
    olderObservers: linked.filter(({ seat, level }) => seat === null && level < WIRE_LEVEL.amendments).length,
    requests: requestsOf(seating).map((request) => {
      const id = requestIdOf(request);
      return { id, request, expiresAtMs: requests.expiries.get(id) ?? 0 };
    }),
    isStored: requests.writes === 0 && !requests.isChanged,
    motions: [...new Map(all.map((motion) => [motionIdOf(motion), motion]))].map(([id, motion]) => ({
      id,
      motion,
      seats: moversOf(node, id),
      obstacle: own === null ? null : (obstacleOf(node, motion) ?? null),
    })),
    stuck,
    ...(weakened && { weakened }),
    revivers: [...revivals].flatMap(([seat, it]) =>
      it?.report.tipId === core.tip.id ? [{ seat, without: it.report.without }] : [],
    ),
    plan: planViewOf(node),
  };
}

function planViewOf(node: NodeState): Agenda["plan"] {
  const { revival } = node.seating.requests;
  const standings = revival === null ? [null] : [...participantsOf(node, revival).values()];
  if (!standings.every((each) => each !== null)) return null;
  const { vote, survivors } = planOf(
    node,
    standings.map(({ report }) => report),
  );
  return { height: node.core.current.height, carriedId: vote?.blockId ?? null, survivors };
}
