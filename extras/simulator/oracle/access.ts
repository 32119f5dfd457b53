/** S32: a correct node sends nothing of the chain to a peer that may not read (P42). */

import { provenKeyOf } from "@/extras/simulator/hosts/submitters";
import { indexOfPeer } from "@/extras/simulator/network/network";
import { instantOf } from "@/extras/simulator/world/clock";
import { signerOf } from "@/extras/simulator/world/keys";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { latestSet, setOf } from "./setBooks";
import { fail, hostBook, type SetBook } from "./state";

/** Whether the parameters of this set let the host read, without any vouch. */
function isReader(world: World, { keys, params }: SetBook, host: Host): boolean {
  if (params.readers === undefined || keys.includes(host.key ?? -1)) return true;
  const key = provenKeyOf(world, host);
  return key !== null && [...params.readers, ...(params.submitters ?? [])].includes(signerOf(key).publicKey);
}

/** Whether the host can expect new blocks, and therefore the finality of its transactions. */
export function follows(world: World, host: Host): boolean {
  return isReader(world, latestSet(world.oracle), host);
}

/** Whether the links of this validator would turn the other host away. */
export const turnsAway = (world: World, validator: Host, other: Host): boolean =>
  !isReader(world, setOf(world, validator), other) && !isVouched(world, other);

export function noteTurnedAway(world: World, host: Host): void {
  const core = host.node?.core;
  if (core?.seat !== null) return;
  const book = hostBook(world.oracle, host.index);
  book.turnedAwayMs = Math.max(book.turnedAwayMs ?? 0, instantOf(world, host).wallMs, core.tip.timestampMs);
}

/** The host's set. An observer that has no block from after it was turned away must assume an empty list of readers. */
export function accessOf(world: World, host: Host): SetBook {
  const set = setOf(world, host);
  const { turnedAwayMs = -1 } = hostBook(world.oracle, host.index);
  if (set.params.readers !== undefined || turnedAwayMs < (host.node?.core.tip.timestampMs ?? 0)) return set;
  return { ...set, params: { ...set.params, readers: [] } };
}

export function judgeAccess(world: World, host: Host, to: readonly PeerId[], message: WireMessage): void {
  if (world.config.amendments === undefined) return;
  const set = accessOf(world, host);
  const height = heightIn(message);
  for (const peer of to) {
    const other = world.hosts[indexOfPeer(peer)] as Host;
    const what = `host ${host.index} sends a ${message.type} to host ${other.index}`;
    if (height === null || set.params.readers === undefined) continue;
    if (isReader(world, set, other)) {
      if (other.key === null) mark(world, "a listed reader got blocks");
    } else if (isVouched(world, other)) mark(world, "a vouched newcomer read a table with readers");
    else if (height < seatedUntil(world, other)) mark(world, "a former validator got the blocks that it had decided");
    else fail("S32", `${what}, which may not read`);
  }
}

/** The highest height of which the message tells; null if it reveals nothing of the chain. */
function heightIn(message: WireMessage): Height | null {
  switch (message.type) {
    case "hello":
    case "level":
    case "upgrade":
    case "submitter":
    case "want":
    case "wantBlock":
    case "wantRange":
    case "wantAnchor":
    case "wantHeaders":
      return null;
    case "certificate":
      return message.certificate.height;
    case "block":
      return message.header.height;
    case "range":
      return message.blocks.at(-1)?.header.height ?? 0;
    case "headers":
      return message.headers.at(-1)?.height ?? 0;
    case "outline":
      return message.last.header.height;
    default:
      return Number.POSITIVE_INFINITY;
  }
}

const isVouched = ({ oracle }: World, { key }: Host): boolean =>
  key !== null &&
  ([...oracle.words.keys()].some((word) => word.endsWith(`: ${key}`)) ||
    [...oracle.successors].some((handover) => handover.endsWith(` to ${key}`)) ||
    // The oracle does not record what the operator of a faulty validator does.
    (oracle.faulty >> key) % 2 === 1);

/** The first height that a former validator has not decided; 0 for any other host. */
export function seatedUntil({ oracle: { sets } }: World, { key }: Host): Height {
  const last = sets.findLastIndex(({ keys }) => keys.includes(key ?? -1));
  return last < 0 ? 0 : (sets[last + 1]?.from ?? Number.POSITIVE_INFINITY);
}
