/** Applies events of the room and of the mesh to the store, the worker and the session. */
import { clockOff } from "@/lib/base/clockOff";
import type { MeshEvent } from "@/lib/network/links/ports";
import type { ProvenRecord } from "@/lib/network/signaling/checks";
import type { Presence } from "@/lib/network/signaling/presence";
import type { Joined, RoomView, SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { UserError } from "@/lib/trace/texts/userError";
import { describeRelayError, userErrorOf, userErrorOfProblem } from "@/lib/trace/texts/userError";
import type { ActiveSession } from "./activeSession";
import { storageWarningIn } from "./storageWarning";
import type { TabStore } from "./store";

/** The part of a session that events of the room read and change. */
export interface RoomSide extends Pick<ActiveSession, "store" | "networkId" | "hasRefused" | "isFounded" | "refresh"> {
  readonly node: Pick<ActiveSession["node"], "post">;
  readonly opened: Pick<ActiveSession["opened"], "signingKey">;
}

export async function onSignaling(active: RoomSide, event: SignalingEvent): Promise<void> {
  const { store, node, opened } = active;
  switch (event.type) {
    case "joined":
      return onJoined(active, event.joined);
    case "snapshot":
      return adopt(store, event.room);
    case "presence":
      return store.setState({ members: withMember(store.getState().members, event.presence) });
    case "left":
      // A lobby may have failed to reach only this member. Otherwise the next failed attempt restores the error.
      if (store.getState().view.table === null) endTrouble(store, "no-route");
      return store.setState({ members: store.getState().members.filter(({ session }) => session !== event.session) });
    case "seats":
      return store.setState({ lobbySeats: event.seats });
    case "linkage":
      return store.setState({ linkage: event.linkage });
    case "envelope":
      return; // Passed to the mesh by lib/network/links/dispatch.
    case "draft": {
      const { genesis, attempt } = event.draft;
      store.setState({ acknowledged: store.getState().acknowledged ?? [], freed: null });
      // An observer, or a tab whose seat was freed, has nothing to sign.
      const isAsked = genesis.validators.some(({ signingKey }) => signingKey === opened.signingKey);
      return isAsked && !active.isFounded ? node.post({ type: "draft", genesis, attempt }) : undefined;
    }
    case "acknowledged":
      return store.setState({ acknowledged: [...(store.getState().acknowledged ?? []), event.seat] });
    case "freed":
      return onFreed(active, event);
    case "sealed":
      return consider(active, [event.network]);
    case "online":
      endTrouble(store, "unreachable");
      return store.setState({ online: true });
    case "offline":
      return store.setState({ online: false });
    case "problem":
      return onProblem(active, event);
  }
}

/**
 * Notes the use of the server's relay, and shows and clears errors about links.
 * @param needsRelay true in a browser without WebRTC, where another network would not help
 */
export function onMesh({ store }: Pick<ActiveSession, "store">, event: MeshEvent, needsRelay = false): void {
  const { trouble, view, relayUse, online } = store.getState();
  if (event.type === "serverWay") store.setState({ relayUse: { sessions: event.sessions, error: event.error } });
  // A link that comes up after all clears the error that there was none.
  if (event.type === "linkUp" && OF_LINKS.includes(trouble?.code ?? "")) store.setState({ trouble: null });
  if (event.type !== "unreached" || view.peers.length > 0 || event.reason.code !== "unreachable") return;
  const error = userErrorOf("no-route", event.reason.detail);
  if (relayUse.error === null) return store.setState({ trouble: error });
  if (needsRelay && online) return store.setState({ trouble: userErrorOf("no-webrtc", relayUse.error) });
  const text = `${describeRelayError(relayUse.error)} This tab keeps retrying.`;
  store.setState({ trouble: { ...error, text, detail: `${error.detail}. ${relayUse.error}` } });
}

/** Shows why the table did not start, until the lobby changes. */
export function showStartRefusal(store: TabStore, trouble: UserError): void {
  const { lobbySeats, members, acknowledged } = store.getState();
  store.setState({ trouble });
  const stop = store.subscribe(() => {
    const now = store.getState();
    if (now.lobbySeats === lobbySeats && now.members === members && now.acknowledged === acknowledged) return;
    stop();
    if (now.trouble === trouble) store.setState({ trouble: null });
  });
}

function endTrouble(store: TabStore, code: string): void {
  if (store.getState().trouble?.code === code) store.setState({ trouble: null });
}

const OF_LINKS: readonly string[] = ["no-route", "no-webrtc", "bad-signature"];

/**
 * P25: the attempt is over. A tab that missed it, perhaps because it slept, takes its seat again by a new presence. One
 * that refused the draft does not: it would make every further attempt fail.
 */
async function onFreed(active: RoomSide, freed: Extract<SignalingEvent, { type: "freed" }>): Promise<void> {
  const { store, opened } = active;
  const { members } = store.getState();
  const gone = members.filter(({ seatKey }) => seatKey !== null && freed.seatKeys.includes(seatKey));
  store.setState({
    acknowledged: null,
    freed: { names: gone.map(({ name }) => name), reason: freed.reason },
    lobbySeats: freed.seats,
  });
  const isOurs = opened.signingKey !== null && freed.seatKeys.includes(opened.signingKey);
  if (isOurs && !active.hasRefused) await active.refresh();
}

/** Updates the state only; an open draft and started networks come as events of their own. */
function onJoined(active: RoomSide, { room, tookMs }: Joined): void {
  const { trouble } = active.store.getState();
  // Joining clears earlier errors, except that the link names another network: `consider` clears that.
  active.store.setState({
    online: true,
    trouble: trouble?.code === "wrong-network" ? trouble : storageWarningIn(trouble),
  });
  adopt(active.store, room);
  active.store.setState({ clockOffMs: clockOff(Date.now() - room.nowMs, tookMs) });
}

const adopt = (store: TabStore, room: RoomView): void =>
  store.setState({
    room,
    members: room.members,
    lobbySeats: room.seats,
    acknowledged: room.draft === null ? null : room.acknowledged,
  });

/** P25: accepts the network that the link names; if it names none, the one that the server introduces. */
function consider({ store, node, networkId: known }: RoomSide, networks: readonly ProvenRecord[]): void {
  if (known !== null || networks.length === 0) return;
  const wanted = store.getState().networkId;
  const network = wanted === null ? networks[0] : networks.find(({ networkId }) => networkId === wanted);
  if (network === undefined)
    return store.setState({
      trouble: userErrorOf("wrong-network", `got network ${networks[0]?.networkId}, the link wants ${wanted}`),
    });
  endTrouble(store, "wrong-network");
  node.post({ type: "genesis", record: network.record });
}

/** Sends a new presence where the last one is outdated, ignores refusals without consequence, shows the others. */
async function onProblem(
  active: RoomSide,
  { about, problem }: Extract<SignalingEvent, { type: "problem" }>,
): Promise<void> {
  if (about === "join" && (problem.code === "stale" || problem.code === "foreign-session")) return active.refresh();
  if (problem.code === "replaced") return; // Shown by activeSession.ts.
  // A dial message to a tab that has just left is refused; dialling goes on by itself. A bad signature is another matter:
  // the dial message was changed on its way to the server.
  if (about === "envelope" && problem.code !== "bad-signature") return;
  // The acknowledgement came too late; `freed` tells that the attempt is over.
  if (about === "acknowledge" && problem.code === "wrong-attempt") return;
  active.store.setState({ trouble: userErrorOfProblem(problem) });
}

const withMember = (members: readonly Presence[], presence: Presence): Presence[] => [
  ...members.filter(({ session }) => session !== presence.session),
  presence,
];
