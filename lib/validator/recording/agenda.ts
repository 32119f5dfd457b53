/** P41, P43: what a node knows about the requests of all operators, for commands and the page. */

import type { Seat } from "@/lib/protocol/chain/ids";
import { motionIdOf } from "@/lib/protocol/chain/standing";
import type { AgendaView, RequestView } from "@/lib/trace/trace";
import { FEATURES } from "@/lib/validator/machine/features";
import { obstacleOf, requestersOf } from "@/lib/validator/machine/requests/motions";
import { heldSeat, participantsOf, planOf, stuckOf, weakenedOf } from "@/lib/validator/machine/requests/reviving";
import { vouchedByAny } from "@/lib/validator/machine/state/readers";
import { requestIdOf, requestsOf } from "@/lib/validator/machine/state/requestState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Request } from "@/lib/validator/records/requests";

export function agendaViewOf(node: NodeState): AgendaView {
  const { table, seating, core } = node;
  const { requests } = seating;
  const own = heldSeat(node);
  const linked = [...node.peers.values()].filter(({ network }) => network === "ours");
  const seated = linked.flatMap(({ seat, standing }) => (seat === null ? [] : [{ seat, standing }]));
  const releaseOf = (seat: Seat) => seated.find((each) => each.seat === seat)?.standing?.release ?? null;
  const all = [
    ...[...requests.motions.values()].map(({ motion }) => motion),
    ...seated.flatMap(({ standing }) => standing?.motions ?? []),
  ];
  const revivals = new Map(seated.map(({ seat, standing }) => [seat, standing?.revival]));
  if (own !== null) revivals.set(own, requests.revival);
  const stuck = stuckOf(node);
  const weakened = stuck === null ? weakenedOf(node) : null;
  return {
    seat: own,
    releases: table.validators.map((_, seat) => (seat === own ? requests.release : releaseOf(seat))),
    olderObservers: 0,
    requests: requestsOf(seating).map((request) => {
      const id = requestIdOf(request);
      return { id, request: requestViewOf(request), expiresAtMs: requests.expiries.get(id) ?? 0 };
    }),
    vouched: [...new Set(vouchedByAny(node))],
    motions: [...new Map(all.map((motion) => [motionIdOf(motion), motion]))].map(([id, motion]) => ({
      id,
      motion,
      seats: requestersOf(node, id),
      obstacle: own === null ? null : (obstacleOf({ node, features: FEATURES }, motion) ?? null),
    })),
    stuck,
    ...(weakened && { weakened }),
    revivers: [...revivals].flatMap(([seat, it]) =>
      it?.report.tipId === core.tip.id ? [{ seat, without: it.report.without }] : [],
    ),
    plan: planViewOf(node),
  };
}

function planViewOf(node: NodeState): AgendaView["plan"] {
  const { revival } = node.seating.requests;
  const standings = revival === null ? [null] : [...participantsOf(node, revival).values()];
  if (!standings.every((each) => each !== null)) return null;
  const { vote, survivors } = planOf(node, standings);
  return { height: node.core.current.height, carriedId: vote?.blockId ?? null, survivors };
}

const requestViewOf = (request: Request): RequestView =>
  request.type === "revive"
    ? { type: "revive", tipId: request.report.tipId, without: request.report.without }
    : request;
