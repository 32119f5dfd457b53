/**
 * P23: applies the runtime's message allowance to each link of a host. Computation takes no simulated time, so the runtime's
 * time slices do not apply.
 */
import { judgeLimited } from "@/extras/simulator/oracle/amplification";
import { instantOf } from "@/extras/simulator/world/clock";
import { put } from "@/extras/simulator/world/heap";
import type { Delivery, Host, Inbox, IncarnationEvent, World } from "@/extras/simulator/world/world";
import { priorityOf } from "@/lib/protocol/wire/message";
import { chargeStanding, fullAllowance, isUrgentLane, takeMessage } from "@/lib/validator/runtime/allowance";
import { peerOf } from "./network";

type Allowed = Extract<IncarnationEvent, { type: "allowed" }>;

/** Calls `read` for each message of the link that the allowance lets through now. */
export function throughInbox(
  world: World,
  host: Host,
  event: Delivery | Allowed,
  read: (delivery: Delivery) => void,
): void {
  const { from, epoch } = event;
  const isOpen = () => host.node !== null && host.links.get(from)?.epoch === epoch;
  if (!isOpen()) return;
  const inbox = inboxOf(host, event);
  const { waiting, allowance } = inbox;
  if (event.type === "deliver" && waiting.push({ ...event, arrivedMs: world.nowMs }) > 1) return;
  for (let isPaid = event.type === "allowed"; waiting.length > 0 && isOpen(); isPaid = false) {
    if (!isPaid && mustWait(world, host, from, inbox)) return;
    const next = waiting.shift() as Delivery;
    const peer = next.message.type === "standing" ? host.node?.peers.get(peerOf(from, epoch)) : undefined;
    const before = peer?.standing;
    read(next);
    chargeStanding(allowance, before, peer?.standing, next.heldMs ?? next.arrivedMs ?? world.nowMs);
  }
}

function inboxOf({ inboxes }: Host, { from, epoch }: Delivery | Allowed): Inbox {
  const known = inboxes.get(from);
  if (known?.epoch === epoch) return known;
  const inbox = { epoch, allowance: fullAllowance(), waiting: [] };
  inboxes.set(from, inbox);
  return inbox;
}

/** Moves the most urgent message to the front, and pays for it. */
function mustWait(world: World, host: Host, from: number, { epoch, allowance, waiting }: Inbox): boolean {
  const at = waiting.findIndex(({ message }) => isUrgentLane(priorityOf(message)));
  if (at > 0) waiting.unshift(...waiting.splice(at, 1));
  const waitMs = takeMessage(allowance, instantOf(world, host).monotonicMs);
  if (waitMs === 0) return false;
  judgeLimited(world, host, world.hosts[from] as Host, waiting);
  const { index, incarnation, clock } = host;
  const allowed = { type: "allowed", host: index, incarnation, from, epoch } as const;
  put(world.heap, world.nowMs + Math.ceil(waitMs / clock.rate), allowed);
  return true;
}
