/**
 * Attacks on the answers' namespace (P38). Clients and observers write into it. A liar sends answers that no honest
 * validator would, and goes on after it has handed over its seat. oracle/answers.ts checks what gets ordered.
 */
import { dispatch } from "@/extras/simulator/hosts/host";
import { peerOf, send } from "@/extras/simulator/network/network";
import { noteSigned } from "@/extras/simulator/oracle/answers";
import { ANSWERS } from "@/extras/simulator/oracle/envelopes";
import { seatAt } from "@/extras/simulator/oracle/setBooks";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, signerOf } from "@/extras/simulator/world/keys";
import { integer, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { type Host, isTwin, mark, type World } from "@/extras/simulator/world/world";
import { idOf, type TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { answerBytes, answerTransaction } from "@/lib/protocol/envelope/answer";
import { unknownBlock } from "@/lib/validator/faults/behaviour";
import { injectFault } from "./draws";
import { noise } from "./envelopeMakers";
import { JUNK_ANSWERS } from "./faultNames";

const EVERY_MS = 250;
/** More answers to one block than any honest validator of these runs signs. */
const FLOOD = 12;
const FAR_HEIGHTS = 1_000;

export function scheduleJunk(world: World, number: number): void {
  if (world.config.envelopes?.hasJunk) put(world.heap, world.nowMs + EVERY_MS, { type: "junk", number });
}

export function sendJunk(world: World, number: number): void {
  if (world.healed) return;
  scheduleJunk(world, number + 1);
  const random = randomStream(world.seed, `junk ${number}`);
  const able = world.hosts.filter(({ node, paused }) => node !== null && paused === null);
  if (able.length === 0) return;
  writeAsClient(world, random, pick(random, able), number);
  const liar = able.find((host) => host.liar && host.role === "seat" && !isTwin(world, host));
  if (liar !== undefined) lie(world, random, liar, number);
}

/** A client submits to the host. An observer also gossips the transaction, as a faulty one would. */
function writeAsClient(world: World, random: Random, host: Host, number: number): void {
  if (!injectFault(world, "client in the answers' namespace", `${number}`)) return;
  const tx = { version: 1, namespace: ANSWERS, salt: new Uint8Array(0), payload: noise(random, 8) };
  dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
  if (host.seat === null) gossip(world, host, [tx]);
}

function lie(world: World, random: Random, liar: Host, number: number): void {
  const { oracle, config, table } = world;
  const key = liar.index;
  const seated = [...oracle.chain.keys()].filter((height) => seatAt(world, height, liar) >= 0);
  const kind = pick(random, JUNK_ANSWERS);
  if (seated.length === 0 || !injectFault(world, kind, `${number}`)) return;
  const height = kind === "answer to a future block" ? oracle.chain.size + FAR_HEIGHTS : pick(random, seated);
  const txs = Array.from({ length: kind === "flood of answers" ? FLOOD : 1 }, () => {
    const entries = [{ txId: idOf<TxId>("rt/fault/v1", noise(random, 8)), share: null }];
    const answer = { height, blockId: unknownBlock(integer(random, 0, 9)), seat: seatAt(world, height, liar), entries };
    if (answer.seat < 0) return [];
    if (kind === "unsigned answer") return [answerTransaction(answer, noise(random, 64))];
    const tx = answerTransaction(
      answer,
      cryptoOf(config.tier).sign(signerOf(key), answerBytes(table.networkId, answer)),
    );
    noteSigned(world, liar, height, [tx], `flood ${number}`);
    return [tx];
  });
  gossip(world, liar, txs.flat());
  if (liar.seat === null) mark(world, "a former validator sent false answers");
  else if (config.seating?.newcomers)
    dispatch(world, liar, { type: "leave", successor: signerOf(config.seats).publicKey });
}

function gossip(world: World, host: Host, txs: readonly Transaction[]): void {
  const pendingAt = world.oracle.log.ids.length;
  for (const [index, { epoch }] of txs.length === 0 ? [] : host.links)
    send(world, host, peerOf(index, epoch), { type: "transactions", txs, after: txs.map(() => "none"), pendingAt });
}
