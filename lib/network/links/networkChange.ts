/**
 * Recovers from a change of this machine's network, as from Wi-Fi to mobile data. All connections then fall silent without an
 * error, also the event stream, which new links need for their dial messages. Only some browsers report such a change.
 */
import { drop, REPLACED } from "./connections";
import { forgive } from "./dials";
import { keyOf, liveConnections, type PeerSet } from "./peerSet";
import { offers } from "./topology";

/** A little longer than the ping interval of the largest table. */
const CUT_OFF_MS = 9_000;
/** For so long after a change, the peers may not have noticed that their links are dead. */
const UNNOTICED_MS = 15_000;

/** The platform has reported a change. Direct links that still work are kept. */
export function onNetworkChange(set: PeerSet): void {
  if (set.isClosed) return;
  set.deps.emit({ type: "streamSuspect", isCertain: true });
  const nowMs = set.deps.world.nowMs();
  // Repeated reports would end working relayed links, and use up the dial budget.
  if (nowMs - set.changeReportedAtMs >= UNNOTICED_MS) leaveOldNetwork(set);
  set.changeReportedAtMs = nowMs;
  set.asked.clear();
  for (const member of set.roster.members.values()) forgive(set.dials, keyOf(member));
  probeLinks(set);
}

function leaveOldNetwork(set: PeerSet): void {
  set.server.renew();
  // These offers name addresses of the old network.
  for (const each of [...set.connections.values()])
    if (!each.peerLink.isLive && offers(set.deps.self.session, each.member.session)) drop(set, each, REPLACED);
}

/** Looks for the signs of a change that the platform has not reported. Called every TICK_MS. */
export function watchSilence(set: PeerSet): void {
  const live = liveConnections(set);
  const suspects = live.filter(({ peerLink }) => peerLink.health !== "well");
  if (suspects.some((each) => !set.suspects.includes(each))) {
    set.deps.emit({ type: "streamSuspect", isCertain: false });
    if (set.server.isIdle) set.server.renew();
  }
  set.suspects = suspects;
  // The heartbeats of a large table would wait much longer. The server's way watches its own socket.
  if (set.direct.size > 0 && !hasJustMoved(set) && live.every(({ peerLink }) => peerLink.isUnheardFor(CUT_OFF_MS)))
    probeLinks(set);
}

export const hasJustMoved = ({ deps, movedAtMs }: PeerSet): boolean => deps.world.nowMs() - movedAtMs < UNNOTICED_MS;

function probeLinks(set: PeerSet): void {
  set.movedAtMs = set.deps.world.nowMs();
  for (const { peerLink } of liveConnections(set)) peerLink.probe();
}
