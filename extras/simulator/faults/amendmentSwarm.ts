/**
 * Draws runs about amendments, readers and revivals (P40 to P43). Each is a run of `--windows` (windowSwarm.ts) with operators
 * (hosts/operators.ts), and has one of six stories.
 */
import type { AmendmentConfig, LossConfig, RevivalLie, SimConfig, Topic } from "@/extras/simulator/world/config";
import { chance, integer, pick, type Random, randomStream, shuffled } from "@/extras/simulator/world/random";
import { quorum } from "@/lib/protocol/chain/quorum";
import { withPeople } from "./seatingSwarm";
import { windowConfig } from "./windowSwarm";

const STORIES = [amending, reviving, removing, reviving, amending, rotating, revivingWithLiar] as const;
const TOPICS: readonly Topic[] = ["timing", "sizes", "sealing", "submitters", "readers", "readers", "invalid"];
/** In one run in this many, a liar hides amendments from observers that join late. */
const HIDING_EVERY = 28;
const KIB = 1024;

export function amendmentsOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "amendments");
  const isHiding = seed % HIDING_EVERY === 11 && seats === undefined;
  const story = isHiding ? hiding : (STORIES[seed % STORIES.length] ?? amending);
  const size = seats ?? pick(random, sizesOf(story));
  const plain = windowConfig(seed, size);
  const { window, params, weak } = plain;
  const topics = shuffled(random, TOPICS).slice(0, integer(random, 1, 3));
  const amendments = { topics, motionEveryMs: pick(random, [1_000, 2_000, 4_000]) };
  const config: SimConfig = {
    ...plain,
    observers: 2,
    params: { ...params, maxTxBytes: 4 * KIB, delegation: "fair" },
    // A store that goes back in time would bring withdrawn requests back.
    weak: weak.filter(({ kind }) => kind === "liar" || kind === "twin"),
    // With fewer transactions and absences, the operators get more done.
    ...(window && { window: { ...window, burstEveryMs: 600, faultEveryMs: 1_500 } }),
    ...(topics.includes("sealing") && size >= 4 && { envelopes: ENVELOPES }),
  };
  const told = story(random, config, {
    ...amendments,
    topics: topics.filter((it) => it !== "sealing" || config.envelopes),
  });
  const hasObserver = story === amending;
  const hasRepeater =
    hasObserver || (told.amendments?.loss === undefined && told.weak.some(({ kind }) => kind === "liar"));
  return hasRepeater ? { ...told, repeats: { everyMs: 300, hasObserver } } : told;
}

function sizesOf(story: (typeof STORIES)[number]): readonly number[] {
  if (story === hiding) return [4];
  if (story === revivingWithLiar) return [4, 5, 5, 5, 7];
  return story === amending || story === reviving ? [3, 4, 4, 4, 4, 5, 7] : [4, 4, 5, 5, 7];
}

const ENVELOPES = {
  count: 8,
  malformed: 0.2,
  flood: 0,
  lies: 0.5,
  answerMs: 30,
  crashAtAnswer: 0,
  isFloodProbed: false,
};

/** Amendments among changes of the set. */
function amending(random: Random, plain: SimConfig, amendments: AmendmentConfig): SimConfig {
  const config = chance(random, 0.4) ? withPeople(random, plain, 0) : plain;
  return { ...config, amendments };
}

/** A liar that keeps every block falsifies each anchor of a table that is often amended. */
function hiding(random: Random, config: SimConfig, amendments: AmendmentConfig): SimConfig {
  const { window, params } = config;
  const hides = chance(random, 0.5) ? "first step" : "parameters";
  return {
    ...config,
    observers: 4,
    params: { ...params, dedupWindow: 4 },
    weak: [{ seat: 0, kind: "liar", behaviours: [] }],
    ...(window && { window: { ...window, lies: 1, keep: [null, ...window.keep] } }),
    amendments: { ...amendments, topics: ["timing"], motionEveryMs: 1_000, hides },
  };
}

/** A quorum removes the faulty validator, a dead one, or a healthy one. */
function removing(random: Random, config: SimConfig, amendments: AmendmentConfig): SimConfig {
  const weak = config.weak.slice(0, 1);
  const seat = weak[0]?.seat ?? integer(random, 0, config.seats - 1);
  const removal = {
    seat,
    atMs: integer(random, 0, config.chaosMs >> 1),
    isDead: weak.length === 0 && chance(random, 0.5),
  };
  return { ...config, weak, amendments: { ...amendments, removal } };
}

/** One key is rotated, and other validators fail for good when the change is being decided, or the new key loses its store. */
function rotating(random: Random, config: SimConfig, amendments: AmendmentConfig): SimConfig {
  const fails = pick(random, ["others", "others", "newcomer"] as const);
  const rotation = { seat: integer(random, 0, config.seats - 1), lateMs: pick(random, [0, 10, 60]), fails };
  const topics: readonly Topic[] = fails === "others" ? [] : ["timing"];
  return { ...joinable(config, 0), weak: [], keyFiles: true, amendments: { ...amendments, topics, rotation } };
}

function reviving(random: Random, config: SimConfig, amendments: AmendmentConfig): SimConfig {
  const loss = lossOf(random, config);
  const grown = chance(random, 0.2) && loss.after !== "calm" ? joinable(config, 1) : config;
  const topics = loss.after === "calm" ? (["timing"] as const) : [...amendments.topics, "timing" as const];
  return { ...grown, weak: [], keyFiles: true, amendments: { ...amendments, topics, loss } };
}

const LIES: readonly RevivalLie[] = [
  "hidden vote",
  "invented vote",
  "far round",
  "two reports",
  "restless",
  "partial promise",
];

/** One validator lies, and n − q + 1 honest ones survive. A table that is too small for that loses its stores at a calm moment. */
function revivingWithLiar(random: Random, config: SimConfig, amendments: AmendmentConfig): SimConfig {
  const { seats, weak } = config;
  if (seats < 4) return reviving(random, config, amendments);
  const spare = seats - quorum(seats);
  const [seat = 0, ...others] = shuffled(random, [...Array(seats).keys()]);
  const drawn = lossOf(random, config);
  const isCalm = drawn.after === "calm" || seats < 2 * (spare + 1) + 1;
  const doomed = isCalm ? others : others.slice(0, spare + 1);
  const absent = !isCalm && spare > 1 && chance(random, 0.4) ? doomed.slice(0, 1) : [];
  const loss: LossConfig = {
    ...drawn,
    ...(isCalm && { after: "calm", again: 0 }),
    lost: doomed.filter((each) => !absent.includes(each)),
    absent,
    liar: { seat, lie: pick(random, LIES), timeoutMs: pick(random, [2_000, 5_000]) },
  };
  const behaviours = pick(random, [
    [],
    ["equivocate attestation", "equivocate finality", "equivocate proposal"],
    ["withhold attestation", "withhold finality", "withhold nullification"],
    ...weak.flatMap((it) => (it.kind === "liar" ? [it.behaviours] : [])),
  ] as const);
  const liar = { seat, kind: "liar", behaviours } as const;
  return { ...config, weak: [liar], keyFiles: true, amendments: { ...amendments, topics: ["timing"], loss } };
}

/** One newcomer, and no validator that leaves by chance. */
function joinable(config: SimConfig, moreSeats: number): SimConfig {
  const staying = { departEveryMs: 0, absenceEveryMs: 0, absenceMs: 0, silent: 0 };
  return { ...config, seating: { newcomers: 1, clickEveryMs: 60, seatsMax: config.seats + moreSeats, ...staying } };
}

/** More than n − q validators are lost or absent. Unless the loss waits for a calm moment, n − q + 1 participants survive. */
function lossOf(random: Random, { seats, chaosMs }: SimConfig): LossConfig {
  const q = quorum(seats);
  const after = pick(random, ["attest", "nullify", "finality", "finality", "finality", "change", "calm"] as const);
  const count = after === "calm" ? integer(random, q, seats) : integer(random, seats - q + 1, Math.max(1, q - 1));
  const doomed = shuffled(random, [...Array(seats).keys()]).slice(0, count);
  const absent =
    after !== "calm" && chance(random, 0.4) ? doomed.slice(0, integer(random, 1, 2)).slice(0, seats - q) : [];
  return {
    lost: doomed.filter((seat) => !absent.includes(seat)),
    absent,
    absentMs: pick(random, [null, 2_000, 6_000]),
    atMs: integer(random, 500, chaosMs >> 1),
    after,
    isolates: chance(random, 0.7),
    lateMs: pick(random, [0, 15, 150, 1_200, 2_500]),
    crashes: pick(random, [0, 0.2, 0.5]),
    again: after === "calm" ? 0 : pick(random, [0, 0.2, 0.5]),
  };
}
