/**
 * Checks which validator set decides each height, using sets that the oracle derives from final blocks. S13: every host
 * uses that set, and a change takes effect only with its approvals. S14: a responsive validator loses its seat only on
 * request, and changes never give liars 2q − n seats. S15: a change takes effect only once, and no correct key signs at
 * a height whose set does not include it. S30: every host uses the parameters of that set, and the block before it stamps them.
 */

import { cryptoOf, isSimKey, keyIndexOf, signerOf } from "@/extras/simulator/world/keys";
import { count, type Host, mark, type World } from "@/extras/simulator/world/world";
import { toHex } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, PublicKey } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { paramsAfter, sameParams } from "./ownAmendment";
import { approved, consented, hashOfSet, membersAfter, type OwnChange, readChange } from "./ownChange";
import { bitsIn, namespacesRoot, quorumOf } from "./ownCodec";
import { endRevivals } from "./requestBook";
import { judgeOutcome } from "./seating";
import { faultyIn, setAt } from "./setBooks";
import { fail, type Member, type SetBook } from "./state";

const CHANGES = 2 ** 32 - 1;
const SEATS_MAX = 64;

/** The set of the genesis. Version 1 names no sets in headers. */
export const firstSet = ({ genesis, networkId }: ChainConfig): SetBook => ({
  ...bookOf(networkId, 1, genesis.validators, genesis.version > 1),
  params: genesis.params,
  isAmended: false,
});

const bookOf = (networkId: string, from: Height, members: readonly Member[], isNamed: boolean) => ({
  from,
  hash: isNamed ? hashOfSet(networkId, from, members) : null,
  members,
  keys: members.map(({ signingKey }) => keyIndexOf(signingKey as PublicKey)),
});

/** S13: the host decides a height with the right set. */
export function judgeSet(world: World, host: Host, height: Height): void {
  const set = setAt(world.oracle, height);
  const table = host.node?.table;
  if (table === undefined) return;
  const isSame =
    table.from === set.from &&
    table.n === set.members.length &&
    table.validators.every(({ signingKey }, seat) => signingKey === set.members[seat]?.signingKey);
  if (!isSame)
    fail(
      "S13",
      `host ${host.index} decides height ${height} with the ${table.n} seats from ${table.from}, want the ${set.members.length} from ${set.from}`,
    );
  if (set.isAmended !== (table.isAmended === true) || !sameParams(table.params, set.params))
    fail("S30", `host ${host.index} decides height ${height} with the parameters ${JSON.stringify(table.params)}`);
}

/** Checks the namespaces and the next validator set in the header of a new final block. */
export function judgeExtension(world: World, header: Header, txIds: readonly string[], body: readonly Transaction[]) {
  const { height, seatsAfter, namespaceCount, namespaceRoot } = header;
  const { oracle, table } = world;
  const set = setAt(oracle, height);
  if ((header.version === 3) !== (table.genesis.version === 3))
    fail("S3", `height ${height} has a header of another version`);
  if (set.hash === null) {
    if (seatsAfter !== null || namespaceRoot !== null) fail("S3", `height ${height} has a header of another version`);
    return;
  }
  const own = namespacesRoot(
    txIds,
    body.map(({ namespace }) => namespace),
  );
  if (own.count !== namespaceCount || own.root !== namespaceRoot)
    fail("S7", `height ${height} says ${namespaceCount} namespaces with root ${namespaceRoot}, want ${own.root}`);
  for (const tx of body) if (tx.namespace === CHANGES) oracle.decisions.push(tx);
  const change = effectOf(world, set, height, body[0]);
  if (change === null && body.some(({ namespace }) => namespace === CHANGES))
    mark(world, "a change came too late or was voided by another");
  const next = change === null ? set : setAfter(world, set, height, change);
  // The hash covers `from`. Otherwise an old change would be valid again if the same members returned.
  if (seatsAfter !== next.hash)
    fail("S15", `height ${height} names set ${seatsAfter} for the next one, want ${next.hash}`);
  if (change !== null) enter(world, set, next, change);
}

function setAfter({ table }: World, set: SetBook, height: Height, change: OwnChange): SetBook {
  const amended = change.amendment && paramsAfter(set.params, set.keys.length, change.amendment);
  return {
    ...bookOf(table.networkId, height + 1, membersAfter(set.members, change), true),
    params: amended ?? set.params,
    isAmended: set.isAmended || amended !== null,
  };
}

function enter(world: World, set: SetBook, next: SetBook, change: OwnChange): void {
  const { oracle } = world;
  if (oracle.effected.has(change.id)) fail("S15", `change ${change.id} takes effect again, at ${next.from}`);
  oracle.effected.add(change.id);
  const n = next.keys.length;
  const liars = bitsIn(faultyIn(oracle, next));
  if (liars > bitsIn(faultyIn(oracle, set)) && liars >= 2 * quorumOf(n) - n)
    fail("S14", `${liars} of ${n} seats are faulty from height ${next.from} on`);
  judgeOutcome(world, set, next, change);
  oracle.sets.push(next);
  if (change.amendment !== null)
    oracle.requests.amendments.set(next.from, { id: change.id, amendment: change.amendment });
  endRevivals(oracle.requests, next.from);
  count(world, "changes of the set");
  if (oracle.sets.length === 2) count(world, "runs with a change");
}

/** The change that takes effect after a block with this first transaction; null if there is none (P29). */
function effectOf(world: World, set: SetBook, height: Height, first: Transaction | undefined): OwnChange | null {
  if (first?.namespace !== CHANGES) return null;
  const change = readChange(world.table.networkId, first.payload);
  if (change === null || change.before !== set.hash || height > change.until) return null;
  const n = set.keys.length;
  const q = quorumOf(n);
  const { approvals, seat, does } = change;
  if (does === "add" ? seat !== n : seat >= n) return null;
  const isQuorum =
    approvals.length === q &&
    approvals.every((approval, i) => approval.seat < n && (i === 0 || approval.seat > (approvals[i - 1]?.seat ?? n)));
  if (!isQuorum || approvals.filter(({ vouched }) => vouched).length < 2 * q - n) return null;
  if (change.amendment !== null && paramsAfter(set.params, n, change.amendment) === null) return null;
  return isMeant(world, set, change) && isAllowed(set, membersAfter(set.members, change)) ? change : null;
}

/** Whether the newcomer's consent and all approvals have valid signatures. */
function isMeant(world: World, { keys }: SetBook, { id, newcomer, consent, approvals }: OwnChange): boolean {
  const { sign } = cryptoOf(world.config.tier);
  const isBy = (key: number, bytes: Uint8Array<ArrayBuffer>, signature: Uint8Array): boolean =>
    toHex(sign(signerOf(key), bytes)) === toHex(signature);
  const consents =
    newcomer === null
      ? consent.every((byte) => byte === 0)
      : isSimKey(newcomer.signingKey as PublicKey) &&
        isBy(keyIndexOf(newcomer.signingKey as PublicKey), consented(id), consent);
  return (
    consents &&
    approvals.every(({ seat, vouched, signature }) =>
      isBy(keys[seat] as number, approved(id, seat, vouched), signature),
    )
  );
}

/** P1: the number of seats is within the limits, and no key occurs twice. */
function isAllowed({ params }: SetBook, members: readonly Member[]): boolean {
  const keys = members.flatMap(({ signingKey, vrfKey }) => [signingKey, vrfKey]);
  const least = params.sealedMax ? 4 : params.delegation === "whitepaper" ? 2 : 1;
  return members.length >= least && members.length <= SEATS_MAX && new Set(keys).size === keys.length;
}
