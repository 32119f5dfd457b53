/**
 * Runs the consensus core (lib/protocol/consensus) inside the validator's state machine. This file passes the queued
 * inputs to the core one at a time, and translates the core's effects into the state machine's own calls and effects
 * (state/effect.ts).
 */

import { eraOf } from "@/lib/protocol/chain/era";
import { vrfAlpha } from "@/lib/protocol/chain/seed";
import type { Effect, Persist } from "@/lib/protocol/consensus/effect";
import { step } from "@/lib/protocol/consensus/step";
import { assembled } from "@/lib/protocol/gossip/assembly";
import { noteEra, noteHead } from "@/lib/protocol/sync/sync";
import { fetchBlock, gatherBlock } from "@/lib/validator/machine/blocks/blocks";
import { pushProposed } from "@/lib/validator/machine/mempool/offers";
import { onRoundBegan } from "@/lib/validator/machine/mempool/spreading";
import { hear, noteVoter } from "@/lib/validator/machine/requests/absence";
import { type Context, livePeers, sendTo, trace } from "@/lib/validator/machine/state/context";
import { decideBlock } from "@/lib/validator/machine/sync/finalize";
import { onEvidence } from "./evidence";
import { forkWrite } from "./halt";

/** Processes the queued inputs until the queue is empty. Processing an input may queue more inputs. */
export function drive(context: Context): void {
  const { node, now, queue } = context;
  for (let input = queue.shift(); input !== undefined; input = queue.shift()) {
    const stepped = step(node.core, input, now, node.table);
    node.core = stepped.state;
    for (const effect of stepped.effects) translate(context, effect);
  }
}

export function translate(context: Context, effect: Effect): void {
  const { node, out } = context;
  switch (effect.type) {
    case "heard":
      noteVoter(node, node.table, effect.seat);
      return hear(node, effect.seat, context.now.monotonicMs);
    case "note":
      return trace(context, effect.note);
    case "persist":
      return persist(context, effect);
    case "send":
      return sendTo(context, [effect.to], effect.message);
    case "broadcast":
      return sendTo(context, livePeers(context), effect.message);
    case "schedule":
      out.push({ type: "schedule", timer: { type: "consensus", timer: effect.timer }, delayMs: effect.timer.delayMs });
      return;
    case "prove": {
      const { height, round, seed } = effect;
      const alpha = vrfAlpha(node.table.networkId, height, round, seed);
      out.push({ type: "prove", height, round, alpha });
      return;
    }
    case "build":
      return gatherBlock(context, effect);
    case "checkBlock":
      return fetchBlock(context, effect);
    case "decide":
      return decideBlock(context, effect.blockId, effect.certificate);
    case "behind":
      return onBehind(context, effect);
    case "serveDecision":
      out.push({ type: "serveCertificate", to: effect.peer, height: effect.height });
      return;
    case "evidence":
      return onEvidence(context, effect.evidence);
    case "raiseFloor": {
      const { voteFloor } = effect;
      // P17: store the vote floor. This validator does not vote below that height, so it cannot contradict votes that it
      // has lost. Only a revival can lower the floor (P43).
      // The flag `forgot` means that the validator still needs a floor. Clear the flag, unless a validator set change
      // is being written. A new set requires the validator to determine its floor again.
      const batch = { voteFloor, forgot: (node.finalized.writing?.set ?? null) !== null };
      out.push({ type: "write", batch, vote: null, purpose: { type: "floor", voteFloor } });
      return;
    }
    case "forgot":
      out.push({ type: "write", batch: { forgot: true }, vote: null, purpose: { type: "nothing" } });
      return;
    case "roundBegan":
      return onRoundBegan(context);
    case "halt":
      // P24: the validator sends the conflicting certificates to its peers before it stores them, because the write may
      // fail.
      for (const certificate of effect.certificates)
        sendTo(context, livePeers(context), { type: "certificate", certificate });
      out.push(forkWrite(effect.certificates));
      return;
    case "standDown":
      out.push(effect);
      return;
  }
}

/**
 * Records that a peer has proved, with a certificate, that its chain has reached `height`. If the height is news and at
 * least two blocks above the tip, emits a `behind` trace event. A lag of one block is normal.
 */
function onBehind(context: Context, { peer, height, round }: Extract<Effect, { type: "behind" }>): void {
  const { sync, core } = context.node;
  const { isUnserved } = context.node.catchUp;
  noteEra(sync, eraOf(round), core.tip.height);
  if (eraOf(round) < sync.era) return;
  const isNewSource = isUnserved && !sync.heads.has(peer);
  const known = Math.max(core.tip.height + 1, isNewSource ? 0 : sync.goal);
  noteHead(sync, peer, height);
  if (height > known && sync.heads.has(peer)) trace(context, { type: "behind", by: height - core.tip.height });
}

/** P16: stores a vote together with the blocks and certificates that justify the vote, in one database transaction. */
function persist(context: Context, { vote, certificates, blocks }: Persist): void {
  const { node, out } = context;
  const candidates = blocks
    .filter((blockId) => !node.blocks.durable.has(blockId))
    .map((blockId) => assembled(node.blocks.assembly, blockId))
    .filter((block) => block !== null);
  for (const { blockId } of candidates) node.blocks.durable.add(blockId);
  if (vote.type === "propose" && vote.carriedFrom === null) pushProposed(context, candidates[0]?.txIds ?? []);
  // Omit empty lists from the batch, because the store does extra reads for each field that is present.
  const batch = {
    ...(certificates.length > 0 ? { certificates } : {}),
    ...(candidates.length > 0 ? { candidates } : {}),
  };
  out.push({ type: "write", batch, vote, purpose: { type: "slot", asked: vote } });
}
