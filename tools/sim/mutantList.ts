/**
 * Mutation testing: bugs that the simulator must find. Each is planted in a copy of the sources by replacing a text
 * that occurs there exactly once, which a test checks.
 */

import { ADMISSION_MUTANTS } from "./admissionMutants";
import { AMENDMENT_MUTANTS } from "./amendmentMutants";
import { BOUNDARY_MUTANTS } from "./boundaryMutants";
import { BRIDGE_MUTANTS } from "./bridgeMutants";
import { COPY_MUTANTS } from "./copyMutants";
import { ENVELOPE_MUTANTS } from "./envelopeMutants";
import { FORGERY_MUTANTS } from "./forgeryMutants";
import { HISTORY_MUTANTS } from "./historyMutants";
import { KEY_FILE_MUTANTS } from "./keyFileMutants";
import { LIVENESS_MUTANTS } from "./livenessMutants";
import { edit, type Mutant } from "./mutant";
import { REVIVAL_MUTANTS } from "./revivalMutants";
import { SEAT_MUTANTS } from "./seatMutants";
import { SILENCE_MUTANTS } from "./silenceMutants";
import { STATE_MUTANTS } from "./stateMutants";
import { WINDOW_MUTANTS } from "./windowMutants";

export const MUTANTS: readonly Mutant[] = [
  ...HISTORY_MUTANTS,
  {
    name: "quorum q − 1",
    edits: [edit("lib/protocol/chain/quorum", "Math.floor((2 * n) / 3) + 1", "Math.floor((2 * n) / 3)")],
  },
  {
    name: "signer counted twice",
    edits: [
      edit("lib/protocol/chain/certificate", "if (signers.length < q)", "if (signatures.length < q)"),
      edit(
        "lib/protocol/chain/certificate",
        "if (signers.length !== signatures.length) return",
        "if (signers.length < 1) return",
      ),
      edit(
        "lib/protocol/chain/certificate",
        "certificate.reasons.length !== signers.length",
        "certificate.reasons.length < 1",
      ),
    ],
  },
  {
    name: "slot not persisted",
    edits: [edit("lib/validator/storage/tables", "slots.set(slotKey(slotOf(message)), message),", "undefined,")],
  },
  {
    name: "sent before persisted",
    edits: [
      edit(
        "lib/validator/storage/tables",
        "export const writeTo = (tables: MemoryTables, batch: WriteBatch): WriteResult => applyBatch(actOn(tables), batch);",
        `const unwritten = new WeakMap<MemoryTables, WriteBatch>();
export function writeTo(tables: MemoryTables, batch: WriteBatch): WriteResult {
  const before = unwritten.get(tables);
  if (before !== undefined) applyBatch(actOn(tables), before);
  unwritten.set(tables, batch);
  return applyBatch(actOn(copyTables(tables)), batch);
}`,
      ),
    ],
  },
  {
    name: "nullify and finality in separate slots",
    edits: [edit("lib/protocol/chain/votes", 'finality: "resolve"', 'finality: "finality" as never')],
  },
  {
    name: "vote without its certificate or body stored",
    edits: [edit("lib/validator/machine/drive", "batch, vote, purpose", "batch: {}, vote, purpose")],
  },
  {
    name: "transactions forgotten until their block is stored",
    edits: [
      edit("lib/validator/machine/dispatch", "withUnstored(context.node.finalized.unstored, ids, stored);", "stored;"),
      edit(
        "lib/validator/machine/dispatch",
        'import { withUnstored } from "@/lib/validator/machine/state/unstored";\n',
        "",
      ),
    ],
  },
  {
    name: "transaction pooled before its predecessor",
    edits: [
      edit(
        "lib/protocol/mempool/early",
        "if (after === null) return true;",
        "if (after === null || after > '') return true;",
      ),
    ],
  },
  {
    name: "shared transaction: any peer's copy counts as the predecessor",
    edits: [
      edit(
        "lib/protocol/mempool/early",
        "return lane?.queue.get(after)?.from === from ||",
        "return isAfterFinal || [...lanes.values()].some(({ queue }) => queue.has(after)) ||",
      ),
    ],
  },
  {
    name: "shared transaction: its successor has no predecessor once it is final",
    edits: [
      edit(
        "lib/protocol/mempool/pool",
        "  if (previous !== null) queued(lane, previous).next = next;\n  if (next !== null) queued(lane, next).previous = previous;\n  if (lane.last === id) lane.last = previous;\n",
        "  if (previous !== null) queued(lane, previous).next = null;\n  if (next !== null) queued(lane, next).previous = null;\n  if (lane.last === id) lane.last = null;\n",
      ),
    ],
  },
  {
    name: "no voteFloor after pruning",
    edits: [edit("lib/validator/storage/tables", "tables.voteFloor = voteFloor;", "")],
  },
  {
    name: "nullify after finality vote",
    edits: [
      edit(
        "lib/protocol/consensus/rules",
        "at.mine.resolved !== null) return false;\n  const skips",
        'at.mine.resolved === "nullify") return false;\n  const skips',
      ),
    ],
  },
  {
    name: "fresh block without nullifications",
    edits: [
      edit(
        "lib/protocol/consensus/rules",
        "return allNullified(context.state, carriedFrom,",
        "return carriedFrom === null || allNullified(context.state, carriedFrom,",
      ),
      edit(
        "lib/protocol/consensus/rules",
        "if (!allNullified(context.state,",
        "if (highest !== null && !allNullified(context.state,",
      ),
    ],
  },
  {
    name: "old-round header accepted as fresh",
    edits: [
      edit(
        "lib/protocol/consensus/proposal",
        "if (header.round !== proposal.round)",
        "if (header.round > proposal.round)",
      ),
      edit(
        "lib/protocol/consensus/proposal",
        "if (header.proposer !== proposal.seat) return",
        "if (header.round > proposal.round) return",
      ),
    ],
  },
  {
    name: "attestation without body",
    edits: [
      edit(
        "lib/protocol/consensus/rules",
        "if (!isValid(context, proposal.blockId))",
        "if (!current.blocks.get(proposal.blockId)?.header)",
      ),
    ],
  },
  {
    name: "VRF not verified",
    edits: [
      edit(
        "extras/simulator/world/keys",
        "expand(tag ^ BETA, BETA_BYTES) : null;",
        "expand(tag ^ BETA, BETA_BYTES) : expand(mac(1, proof), BETA_BYTES);",
      ),
    ],
  },
  {
    name: "VRF input without round",
    edits: [
      edit(
        "lib/protocol/chain/seed",
        "pack(u64, height), pack(u32, round),",
        "pack(u64, height), pack(u32, 0 * round),",
      ),
    ],
  },
  {
    name: "commitment of a seat that is not the committer accepted",
    edits: [edit("lib/protocol/chain/checks", "if (seat !== committer)", "if (seat !== committer && seat >= table.n)")],
  },
  {
    name: "proposer mod (n − 1)",
    edits: [edit("lib/protocol/chain/delegation", "return n;", "return Math.max(1, n - 1);")],
  },
  {
    name: "halt on two certificates of one block",
    edits: [edit("lib/protocol/consensus/recovery/fork", "held.blockId === certificate.blockId || ", "")],
  },
  {
    name: "timer of another height obeyed",
    edits: [
      edit(
        "lib/protocol/consensus/timers",
        "if (timer.height !== current.height || timer.round !== current.round || timer.entry !== current.entry) return;",
        "if (timer.round !== current.round) return;",
      ),
    ],
  },
  {
    name: "parent unchecked",
    edits: [
      edit(
        "lib/protocol/chain/validity",
        "if (header.parentId !== parent.id) return",
        "if (header.parentId.length < 64) return",
      ),
    ],
  },
  {
    name: "dedupe only in the pool",
    edits: [
      edit(
        "lib/validator/machine/blocks/blocks",
        "const repeats = txIds.length === 0 ? null : undefined;",
        "const repeats = null as null | undefined;",
      ),
    ],
  },
  {
    name: "proof index ≠ leaf index",
    edits: [edit("lib/validator/storage/tables", "+ ids.length }", "+ ids.length + 1 }")],
  },
  {
    name: "evidence with one signature",
    edits: [
      edit(
        "lib/protocol/chain/checks",
        "signatures([message.evidence.first, message.evidence.second], context)",
        "signatures([message.evidence.first], context)",
      ),
    ],
  },
  {
    name: "unbounded future map",
    edits: [
      edit(
        "lib/protocol/consensus/tally",
        "if ((far.get(key)?.round ?? -1) < vote.round)",
        "editHeight(context).far = new Map(far).set(key + String(vote.round), vote);\n  if (vote.round < 0)",
      ),
    ],
  },
  {
    name: "sync without certificate",
    edits: [
      edit("lib/validator/machine/sync/catchUp", "...opened, verified: false,", "...opened, verified: true,"),
      edit("lib/validator/machine/sync/catchUp", "if (!valid)", "if (valid as boolean | null === null)"),
    ],
  },
  {
    name: "no Status on link-up",
    edits: [edit("lib/protocol/consensus/step", "return sendStatus(context, input.peer); // P13", "return;")],
  },
  {
    name: "only the highest nullification relayed",
    edits: [
      edit(
        "lib/protocol/consensus/recovery/respondToStatus",
        "if (at.nullifyCertificate !== null && !bitmapHas(status.nullified, roundInEra(round)))",
        "if (at.nullifyCertificate !== null && !bitmapHas(status.nullified, roundInEra(round)) && round + 1 >= current.round)",
      ),
    ],
  },
  {
    name: "decided seat falls silent",
    edits: [
      edit(
        "lib/protocol/consensus/recovery/respondToStatus",
        'if (status.height < current.height) return emit(context, { type: "serveDecision", peer: to, height: status.height });',
        "if (status.height < current.height) return;",
      ),
    ],
  },
  {
    name: "acknowledging two drafts and starting the older",
    edits: [
      edit("lib/validator/worker/lobby", "keys !== null && attempt < promised", "keys !== null && attempt < -1"),
      edit("lib/validator/storage/apply", "signedGenesis.attempt < promised", "signedGenesis.attempt < -1"),
    ],
    hunt: "founding",
  },
  {
    name: "deadline never grows",
    edits: [
      edit(
        "lib/protocol/consensus/clock",
        "Math.min(EXPONENT_MAX, baseStep + Math.max(tooShort, Math.floor((roundInEra(round) - leaderless) / (f + 1))));",
        "Math.min(0, EXPONENT_MAX + baseStep + tooShort + f + leaderless);",
      ),
    ],
  },
  {
    name: "blocks that fell behind a tip are synced again",
    edits: [edit("lib/protocol/sync/sync", "range.blocks.slice(next - from);", "range.blocks.slice(0 * next);")],
  },
  {
    name: "idle mode is not ended by peers",
    edits: [edit("lib/protocol/consensus/recovery/respondToStatus", "  learnIdleFrom(context, status);\n", "")],
  },
  ...SEAT_MUTANTS,
  ...LIVENESS_MUTANTS,
  ...SILENCE_MUTANTS,
  ...BOUNDARY_MUTANTS,
  ...WINDOW_MUTANTS,
  ...FORGERY_MUTANTS,
  ...KEY_FILE_MUTANTS,
  ...ENVELOPE_MUTANTS,
  ...ADMISSION_MUTANTS,
  ...COPY_MUTANTS,
  ...STATE_MUTANTS,
  ...BRIDGE_MUTANTS,
  ...AMENDMENT_MUTANTS,
  ...REVIVAL_MUTANTS,
];
