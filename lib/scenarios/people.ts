/** The seats of other people, which no scenario controls. A scenario asks them to press Pause instead. */
import type { Act, Scene } from "./scenario";
import { ahead, name, some } from "./sight";

/** The fewest seats that leave the others below a quorum (P2). */
export const blockingOf = ({ n, q }: { readonly n: number; readonly q: number }): number => n - q + 1;

export const blocking = ({ view: { table } }: Scene): number => (table === null ? 0 : blockingOf(table));

/** The seats whose people must pause, so that `count` seats outside the cast are silent. Absent seats are silent already. */
function toPause({ first, cast }: Scene, count: number): readonly number[] {
  const others = (first.table?.validators ?? []).map((_, seat) => seat).filter((seat) => !cast.includes(seat));
  // An observer links with a few validators only.
  const isHeard = (seat: number) =>
    first.seat === null || first.peers.some((peer) => peer.seat === seat && peer.state === "connected");
  const heard = others.filter((seat) => isHeard(seat) && first.seats[seat]?.silence === undefined);
  return heard.slice(0, Math.max(0, count - (others.length - heard.length)));
}

/** The people who make up for the seats that the cast lacks to block a quorum. */
export const toBlock = (scene: Scene): readonly number[] => toPause(scene, blocking(scene) - scene.cast.length);

/** A sentence with a space before it; empty if there are no seats. */
export function describeAsk(scene: Scene, seats: readonly number[], button: "Pause" | "Resume"): string {
  if (seats.length === 0) return "";
  const names = namesOf(scene, seats);
  return button === "Pause" ? ` Ask ${names} to press Pause.` : ` ${names} can press Resume now.`;
}

/** The start of a sentence that announces `withholdQuorum`. */
export const formatHeight = (scene: Scene, from = ahead(scene)): string =>
  `${toBlock(scene).length === 0 ? "At" : "From"} height ${from}`;

/** Keeps a vote from its quorum for some rounds, or with null until the fault is healed. */
export function withholdQuorum(
  scene: Scene,
  what: "attestation" | "finality",
  rounds: number | null,
  from = ahead(scene),
): readonly Act[] {
  const fault = { type: "withhold", what, rounds, from } as const;
  return some(scene, blocking(scene)).map((seat) => ({ type: "inject", seat, fault }));
}

/** Whether the heights of all faults are final. */
export const hasPassed = ({ told, view }: Scene): boolean =>
  told.every(
    (act) => act.type !== "inject" || act.fault.type !== "withhold" || (act.fault.from ?? 0) <= view.tip.height,
  );

/** "Ada (seat 0) and Ben (seat 1)" */
export const namesOf = (scene: Scene, seats: readonly number[]): string =>
  new Intl.ListFormat("en-GB").format(seats.map((seat) => name(scene, seat)));
