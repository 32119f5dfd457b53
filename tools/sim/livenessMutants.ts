/** Bugs that let one faulty observer or client stall a table (L4 – L6, P34), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const LIVENESS_MUTANTS: readonly Mutant[] = [
  {
    name: "forged changes wait for their verdicts",
    edits: [
      edit(
        "lib/validator/machine/blocks/blocks",
        "  const txIds = taken.map(({ id }) => id);\n",
        `  const isOpen = ({ id, tx }: Pooled) => judgeChange(context, id, tx, height)?.verdict === "checking";
  const txIds = taken.filter((pooled) => !isOpen(pooled)).map(({ id }) => id);\n`,
      ),
      edit("lib/validator/machine/blocks/blocks", "if (awaitsVerdicts(context, taken, height))", "if (height < 0)"),
    ],
    hunt: "changes",
  },
  {
    name: "backfill: a node that keeps all blocks fetches none",
    edits: [
      edit(
        "lib/validator/machine/sync/backfill",
        "if (backfill.isStale || missing === null ||",
        "if (!node.retention.maySkip || backfill.isStale || missing === null ||",
      ),
    ],
    hunt: "state",
  },
  {
    name: "newcomer trusts a claimed height",
    edits: [
      edit(
        "lib/validator/machine/requests/standIn",
        "sync.goal > core.tip.height + LAG_MAX",
        "Math.max(...sync.heads.values()) > core.tip.height + LAG_MAX",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "newcomer follows any peer's invitation",
    edits: [
      edit("lib/validator/machine/requests/standIn", "if (inviter === null || !isStandingIn", "if (!isStandingIn"),
      edit("lib/validator/machine/requests/standIn", "invitations.set(inviter, seat)", "invitations.set(0, seat)"),
      edit("lib/validator/machine/requests/standIn", "invitersOf(favourite) > table.f", "invitersOf(favourite) > 0"),
    ],
    hunt: "changes",
  },
  {
    name: "made-up requests displace a newcomer's",
    edits: [
      edit("lib/validator/machine/requests/asks", "if (own?.id === id) return 5;", "if (own?.id !== id) return 0;"),
      edit("lib/validator/machine/admit", "isAskedBy(peer, change) ? peer.ownAsks : peer.asks", "peer.asks"),
    ],
    hunt: "changes",
  },
  {
    name: "invitation never repeated",
    edits: [edit("lib/validator/machine/requests/seating", "    inviteAgain(context, change);\n", "")],
    hunt: "changes",
  },
  {
    name: "quorum of links not recounted in a new set",
    edits: [
      edit("lib/validator/machine/requests/seating", "  updateAbsenceWatch(node, context.now.monotonicMs);\n", ""),
    ],
    hunt: "changes",
  },
  {
    name: "approval not signed again after a vouch",
    edits: [
      edit(
        "lib/validator/machine/requests/seating",
        "isNewApproval(ask, unsigned)",
        "!ask.approvals.has(unsigned.seat)",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "inner certificates of a range never fetched",
    edits: [
      edit(
        "lib/validator/machine/sync/review",
        "  merge(review.waiting, { ...span, from });\n",
        "  if (span.from > 0) return;\n",
      ),
    ],
  },
  {
    name: "Status repeated without a pause",
    edits: [edit("lib/protocol/consensus/timers", "doubled(context.state.current.statusMs, STATUS_MAX_MS)", "1")],
  },
  {
    name: "claimed height reopens a settled block",
    edits: [
      edit(
        "lib/validator/machine/state/sets",
        "certificate.height <= node.finalized.settledHeight &&",
        "Math.max(...node.sync.heads.values()) <= node.core.tip.height &&",
      ),
    ],
    hunt: "changes",
  },
];
