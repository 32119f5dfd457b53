/** What an operator sees of the executor of an Ethereum chain, at a gateway and at a validator: gauges and log events. */
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { describeSeat } from "@/extras/headless/attendance";
import type { Emit } from "@/extras/headless/events";
import type { View } from "@/lib/trace/view";

/** Each gauge's name without the prefix, its help text, and its value, which is undefined while it is not known. */
export const STATE_GAUGES: readonly (readonly [
  string,
  string,
  (status: ExecutorStatus, view: View) => number | undefined,
])[] = [
  [
    "state_certified_block",
    "Number of the newest Ethereum block whose state a quorum has signed",
    ({ certified }) => certified?.blockNumber,
  ],
  [
    "state_certificate_age_seconds",
    "Time from the newest certified state, or from the genesis, to the newest final block",
    certificateAgeSeconds,
  ],
  [
    "state_diverged",
    "1 if a quorum has certified another state than this node's since its executor started",
    ({ divergedAt }) => Number(divergedAt !== null),
  ],
  ["snapshot_bytes", "Received bytes of the snapshot that is being loaded", ({ snapshot }) => snapshot?.bytes ?? 0],
  [
    "snapshot_missing_pieces",
    "Known pieces that the snapshot still lacks; 0 if no snapshot is being loaded",
    ({ snapshot }) => snapshot?.missing ?? 0,
  ],
];

/** The name and help text of the gauge for {@link differingSeats}. */
export const DIFFERS_GAUGE = [
  "seat_state_differs",
  "1 if the validator with this `seat` and `name` has signed another Ethereum state than this node computed",
] as const;

export const differingSeats = ({ differing }: ExecutorStatus, { table }: View) =>
  (table?.validators ?? []).flatMap(({ name, signingKey }, seat) => {
    const vote = differing.find((each) => each.signingKey === signingKey);
    return vote === undefined ? [] : [{ seat, name, ...vote }];
  });

/** On the chain's clock, so that a table that stands still, or a wrong local clock, does not look like missing votes. */
function certificateAgeSeconds({ certified }: ExecutorStatus, { blocks, table }: View): number | undefined {
  const newest = blocks.at(-1);
  if (newest === undefined || table === null) return undefined;
  return Math.max(0, newest.timestampMs - (certified?.timestampMs ?? table.genesisTimeMs)) / 1_000;
}

/** Three states of an idle table (E16). The alert rules have the same number. */
const STALLED_SECONDS = 180;
/** After a pause of the table or of this node, the next certificate needs a moment. */
const STALLED_FOR_MS = 10_000;
const PROGRESS_EVERY_MS = 5_000;
/** A validator that alternates between right and wrong votes must not flood the log. */
const DIFFERS_AGAIN_MS = 600_000;

type Look = (status: ExecutorStatus, view: View, nowMs: number) => void;

/** Call the result for each new status, and also on a timer or for each block. `nowMs` is monotonic. */
export function createStateLog(emit: Emit): Look {
  const looks = [divergence, snapshots, differences, stalls].map((create) => create(emit));
  return (...seen) => {
    for (const look of looks) look(...seen);
  };
}

function divergence(emit: Emit): Look {
  let told: number | null = null;
  return ({ divergedAt }) => {
    if (divergedAt === null || divergedAt === told) return;
    told = divergedAt;
    const detail = `a quorum has certified another Ethereum state at height ${divergedAt} than this node computed, so the node loads a snapshot`;
    emit({ event: "warning", code: "state-diverged", detail });
  };
}

function snapshots(emit: Emit): Look {
  let blockNumber: number | null = null;
  let toldMs = 0;
  let hasWarned = false;
  return ({ snapshot, waiting }, _view, nowMs) => {
    if (snapshot !== null) {
      const isDue = blockNumber === null || nowMs - toldMs >= PROGRESS_EVERY_MS;
      if (isDue && blockNumber !== null && snapshot.pieces === 0) {
        if (!hasWarned)
          emit({ event: "warning", code: "no-snapshot", detail: `no peer has sent a piece yet: ${waiting}` });
        hasWarned = true;
      } else if (isDue) {
        toldMs = nowMs;
        emit({ event: "snapshot", ...snapshot });
      }
      blockNumber = snapshot.blockNumber;
    } else if (blockNumber !== null && waiting === null) {
      emit({ event: "snapshot-loaded", blockNumber });
      blockNumber = null;
    }
  };
}

function differences(emit: Emit): Look {
  const toldMs = new Map<string, number>();
  return (status, view, nowMs) => {
    for (const [signingKey, atMs] of toldMs) if (nowMs - atMs >= DIFFERS_AGAIN_MS) toldMs.delete(signingKey);
    for (const { seat, name, signingKey, tableHeight } of differingSeats(status, view)) {
      if (toldMs.has(signingKey)) continue;
      toldMs.set(signingKey, nowMs);
      const detail = `${describeSeat(seat, name)} has signed another Ethereum state at height ${tableHeight} than this node computed`;
      emit({ event: "warning", code: "state-differs", detail });
    }
  };
}

function stalls(emit: Emit): Look {
  let sinceMs: number | null = null;
  let isTold = false;
  return (status, view, nowMs) => {
    const { certified, isReady, waiting } = status;
    const age = certificateAgeSeconds(status, view);
    if (age === undefined) return;
    if (isTold && age <= STALLED_SECONDS && certified !== null) {
      isTold = false;
      emit({ event: "certificates-resumed", blockNumber: certified.blockNumber });
    }
    // A node that is catching up cannot tell whether the validators sign.
    sinceMs = age > STALLED_SECONDS && isReady && waiting === null ? (sinceMs ?? nowMs) : null;
    if (isTold || sinceMs === null || nowMs - sinceMs < STALLED_FOR_MS) return;
    isTold = true;
    const detail = `this node has seen no certificate for an Ethereum state of the last ${Math.round(age)} s; check the validators' executors`;
    emit({ event: "warning", code: "certificates-stalled", detail });
  };
}
