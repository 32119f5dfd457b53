/** What faulty validators and clients do about motions and revivals: false standings and replayed approvals. */

import { submitTo } from "@/extras/simulator/hosts/load";
import { peerOf, send } from "@/extras/simulator/network/network";
import { ANSWERS } from "@/extras/simulator/oracle/envelopes";
import { chance, integer, pick, type Random } from "@/extras/simulator/world/random";
import type { Host, World } from "@/extras/simulator/world/world";
import { changeIdOf, changeIn, changeTransaction } from "@/lib/protocol/chain/seatChange";
import { MOTIONS_MAX } from "@/lib/protocol/chain/standing";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";

const whichOf = ({ purpose, counter }: Random): string => `${purpose}#${counter}`;

/** Tells each peer another story: that it has motions and has lost memory, and that it has promised the peer's revival. */
export function lieInStanding(world: World, random: Random, liar: Host): void {
  if (!injectFault(world, "false standing", whichOf(random))) return;
  const height = world.oracle.chain.size + 1;
  for (const [index, { epoch }] of liar.links) {
    const theirs = world.hosts[index]?.node?.seating.requests.revival ?? null;
    const motions = world.operators.plans.slice(-MOTIONS_MAX).map(({ motion }) => motion);
    send(world, liar, peerOf(index, epoch), {
      type: "standing",
      release: "9.9.9",
      lostUntil: pick(random, [0, Number.MAX_SAFE_INTEGER]),
      vouched: [],
      motions: motions.filter(() => chance(random, 0.8)),
      revival: theirs && { report: { ...theirs.report, nonce: integer(random, 0, 9) }, promised: theirs.promised },
      bound: pick(random, [null, { height, round: 9, finalRound: 0, isOpen: true, wasLost: false }]),
    });
  }
}

/** An old change is submitted again. A liar also moves it to the present set, and sends its approvals for that change. */
export function replayApprovals(world: World, random: Random, host: Host, { table }: NodeState): void {
  const { decisions } = world.oracle;
  const old = changeIn(decisions[integer(random, 0, decisions.length)]);
  if (old === null || table.setHash === null || !injectFault(world, "replayed approvals", whichOf(random))) return;
  const salt = Uint8Array.of(integer(random, 0x80, 0xff));
  submitTo(world, host, changeTransaction(old, salt), false);
  if (!host.liar) return;
  const change = { ...old.change, before: table.setHash };
  submitTo(world, host, changeTransaction({ ...old, change }, salt), false);
  const id = changeIdOf(table.networkId, change);
  const messages = old.approvals.map((approval): WireMessage => ({ type: "approval", id, approval }));
  for (const [index, { epoch }] of host.links)
    for (const message of messages) send(world, host, peerOf(index, epoch), message);
}

/** A client submits what an amendment has just allowed, or what sealing will forbid. */
export function submitAtLimit(world: World, random: Random, host: Host, { table }: NodeState): void {
  const { maxTxBytes, sealedMax } = table.params;
  const isLarge = maxTxBytes > world.table.params.maxTxBytes;
  const payload = new Uint8Array(isLarge ? maxTxBytes - 64 : 8);
  new DataView(payload.buffer).setUint32(0, random.counter);
  const namespace = sealedMax || isLarge ? 6 : ANSWERS;
  const tx = { version: 1, namespace, salt: new Uint8Array(0), payload };
  if (namespace === ANSWERS) world.oracle.requests.reserved.add(txIdOf(table.networkId, tx));
  submitTo(world, host, tx, false);
}
