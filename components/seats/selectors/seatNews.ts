/** What a page says of amendments and of seats that change hands, the most urgent first (P31, P41). */

import { countOf } from "@/lib/base/format";
import { describeVoting, linksOf, quorumOf, type Voting, votingOf } from "@/lib/page/selectors/quorum";
import { accessSeekers, isListedReader } from "@/lib/page/selectors/readers";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { validateParams } from "@/lib/protocol/chain/params";
import { quorum } from "@/lib/protocol/chain/quorum";
import { vouchersNeeded } from "@/lib/protocol/chain/seatChange";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { hasOnlyOldNews } from "@/lib/trace/phase";
import { nameParts } from "@/lib/trace/selectors/names";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { onlineOf, type ServerPresence } from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";

export interface SeatNews {
  /** Tells one piece of news from the next, so that it can be dismissed. */
  readonly id: string;
  readonly title: string;
  readonly text: string;
  /** The vouches that this validator's user can give. */
  readonly choices: readonly SeatChoice[];
  /** True if other validators wait for this user, so that the news has no button to dismiss it. */
  readonly isAwaited?: boolean;
  /** True if a choice takes a seat from its holder, so that the user must see the text first. */
  readonly isWarning?: boolean;
  /** The tab of the Validators view that has the details. */
  readonly tab?: "roster" | "amendments";
}

export interface SeatChoice {
  readonly label: string;
  readonly signingKey: PublicKey;
  readonly scope: Seat | "handover";
}

type StandIn = View["standIns"][number];

/** For how many blocks a change of the validators is told. */
const TOLD_BLOCKS = 60;

/**
 * @param practice the seats of this browser's practice validators
 * @param shown the voters that the top bar shows, which may be those of an earlier moment
 */
export function seatNews(
  view: View,
  presence: ServerPresence,
  nowMs: number,
  practice: readonly Seat[] = [],
  shown?: Voting,
): readonly SeatNews[] {
  if (view.table?.params.awayMs === undefined || hasOnlyOldNews(view)) return [];
  // No seat and no parameter can change without a quorum, and the news of an earlier change would never expire.
  if (quorumOf({ ...presence, view }) === "missing") return [];
  const away = awayNews(view, nowMs);
  return [
    ...motionNews(view),
    ...away,
    ...newcomerNews(view, presence, practice),
    ...accessNews(view, presence),
    ...changeNews(view),
    ...(away.length > 0 ? [] : spareNews(view, presence, shown)),
  ];
}

const shortName = ({ name }: { readonly name: string }): string => nameParts(name).short;

/** P41: the motions that wait for this operator. */
function motionNews(view: View): readonly SeatNews[] {
  const { agenda, table } = view;
  const open = agenda.motions.filter(({ id }) => agenda.seat !== null && !agenda.requests.some((it) => it.id === id));
  return open.map(({ id, motion, seats }) => {
    const leaver = table?.validators.find((it) => motion.type === "remove" && it.signingKey === motion.key);
    const what = motion.type === "amend" ? "an amendment" : `to remove ${leaver ? shortName(leaver) : "a validator"}`;
    const title = `${formatList(seats.map((seat) => seatName(view, seat)))} ${seats.length === 1 ? "proposes" : "propose"} ${what}`;
    const text = `It has ${seats.length} of the ${table?.q} approvals that it needs.`;
    return { id: `motion ${id}`, title, text, choices: [], tab: "amendments" };
  });
}

function awayNews(view: View, nowMs: number): readonly SeatNews[] {
  return view.away.flatMap(({ seat, sinceMs }) => {
    const standIn = view.standIns.find((each) => each.seat === seat) ?? view.standIns[0];
    // A validator with a link is paused, or has just returned.
    const isLinked = view.peers.some((it) => it.seat === seat);
    if (isLinked && standIn === undefined) return [];
    const title = `${seatName(view, seat)} is ${isLinked ? "not voting" : "offline"}`;
    if (standIn === undefined)
      return { id: `away ${seat}`, title, text: "Anyone with the table's link can stand in.", choices: [] };
    const { signingKey, isVouched } = standIn;
    const name = shortName(standIn);
    const canHelp = view.seat !== null && !(isVouched && standIn.seat === seat && hasApproved(view, standIn));
    return {
      id: `away ${seat} ${signingKey}`,
      title,
      text: describeTakeover(view, standIn, nowMs - sinceMs),
      choices: canHelp ? [{ label: `Give ${name} the seat`, signingKey, scope: seat }] : [],
      isWarning: canHelp,
    };
  });
}

const hasApproved = ({ seat: own }: View, { approvals }: StandIn): boolean =>
  approvals.some(({ seat, vouched }) => seat === own && vouched);

/** "In 5 min Eve takes over", or what is still missing for that. */
function describeTakeover({ table }: View, standIn: StandIn, silentMs: number): string {
  const name = shortName(standIn);
  const awayMs = table?.params.awayMs ?? 0;
  const missing = Math.max(0, vouchersNeeded(table ?? { n: 0, q: 0 }) - standIn.approvals.filter(vouches).length);
  if (awayMs === 0)
    return `${name} takes over as soon as ${countOf(table?.q ?? 0, "validator agrees", "validators agree")}.`;
  const leftMin = Math.max(1, Math.ceil((awayMs - silentMs) / 60_000));
  const when = silentMs < awayMs ? `In ${leftMin} min ${name} takes over` : `${name} takes over`;
  return missing === 0 ? `${when}.` : `${when}, if ${countOf(missing, "more person vouches", "more people vouch")}.`;
}

const vouches = ({ vouched }: { readonly vouched: boolean }): boolean => vouched;

/**
 * Only validators can vouch. A vouch for a new seat replaces the earlier one (P31), so all pages offer that seat to the same
 * newcomer, and to the next one afterwards.
 */
function newcomerNews(view: View, presence: ServerPresence, practice: readonly Seat[]): readonly SeatNews[] {
  const { standIns, seat, away, table } = view;
  if (seat === null || table === null || away.length > 0) return [];
  // The order of the view's list changes whenever a newcomer renews its request.
  const queue = standIns
    .filter(({ signingKey }) => !isListedReader({ table }, signingKey))
    .toSorted((a, b) => b.approvals.length - a.approvals.length || (a.signingKey < b.signingKey ? -1 : 1));
  const next = queue.find((it) => it.vouchedFor === table.n || (it.seat === table.n && it.approvals.length > 0));
  const open = queue.filter(({ isVouched }) => !isVouched);
  const takeovers = open.filter((it) => it.seat !== table.n && it.approvals.length > 0);
  const waiting = (standIn: StandIn): SeatNews => {
    const obstacle = addObstacle(view, presence);
    const offer = offlineSeatOffer(view, presence, standIn);
    const adding =
      table.n === 1 ? "" : `A new seat needs the approval of ${table.q} of ${countOf(table.n, "validator")}.`;
    return {
      id: `newcomer ${standIn.signingKey}`,
      title: `${shortName(standIn)} is waiting for a seat`,
      text: offer?.text ?? obstacle ?? adding,
      choices: [...seatChoices(view, presence, standIn, practice), ...(offer?.choices ?? [])],
      isWarning: offer !== null,
    };
  };
  return [
    ...takeovers.map((standIn) => takeoverNews(view, presence, standIn)),
    ...(next === undefined
      ? open.filter(({ approvals }) => approvals.length === 0).map(waiting)
      : [additionNews(view, presence, next)]),
  ];
}

/**
 * P31: a quorum can assign a seat at any time, so the page offers the seat of a validator that has left the server long before
 * `view.away` lists it. All pages offer the same seat: the one that has approvals, or the newcomer's name, or else the first.
 */
function offlineSeatOffer(
  view: View,
  presence: ServerPresence,
  standIn: StandIn,
): Pick<SeatNews, "text" | "choices" | "isWarning"> | null {
  const { validators = [], q = 0 } = view.table ?? {};
  const offline = linksOf({ ...presence, view }).flatMap((link, seat) => (link === "away" ? [seat] : []));
  const seat =
    standIn.approvals.length > 0 && standIn.seat !== validators.length
      ? offline.find((it) => it === standIn.seat)
      : (offline.find((it) => validators[it]?.name === standIn.name) ?? offline[0]);
  if (seat === undefined) return null;
  const [name, owner] = [shortName(standIn), seatName(view, seat)];
  return {
    text: `${owner} is offline, and loses the seat permanently if ${countOf(q, "validator gives", "validators give")} it away. Do so only if you know ${name}.`,
    choices: [{ label: `Give ${name} the seat of ${owner}`, signingKey: standIn.signingKey, scope: seat }],
    isWarning: true,
  };
}

function takeoverNews(view: View, presence: ServerPresence, standIn: StandIn): SeatNews {
  const { signingKey, seat, approvals } = standIn;
  // A vouch for a handover counts only if the seat's own validator has approved.
  const offer = approvals.some((it) => it.seat === seat) ? null : offlineSeatOffer(view, presence, standIn);
  return {
    id: `begun ${signingKey} ${seat}`,
    title: `${shortName(standIn)} is taking over the seat of ${seatName(view, seat)}`,
    text: `Vouch if you know ${shortName(standIn)}.`,
    choices: [{ label: "Vouch", signingKey, scope: "handover" }],
    isAwaited: offer === null,
    ...offer,
  };
}

/** A new seat that a validator has approved. */
function additionNews(view: View, presence: ServerPresence, standIn: StandIn): SeatNews {
  const { n = 0, q = 0 } = view.table ?? {};
  const { signingKey, seat, approvals, vouchedFor } = standIn;
  const isOwn = vouchedFor === n;
  const others = seat === n ? approvals.filter((it) => !isOwn || it.seat !== view.seat) : [];
  const names = formatList([...(isOwn ? ["You"] : []), ...others.map((it) => seatName(view, it.seat))]);
  const obstacle = addObstacle(view, presence);
  const isAwaited = !isOwn && obstacle === null;
  return {
    id: `addition ${signingKey} ${n} ${isAwaited}`,
    title: `${shortName(standIn)} is waiting for a seat`,
    text: obstacle ?? `${names} approved a new seat, which needs ${countOf(q, "approval")}.`,
    choices: isAwaited ? [{ label: ADD, signingKey, scope: n }] : [],
    isAwaited,
    ...(obstacle !== null && offlineSeatOffer(view, presence, standIn)),
  };
}

const ADD = "Add a seat";

/** The ways to seat a newcomer while all validators stay: a new seat, and the seat of a practice validator. */
export function seatChoices(
  view: View,
  presence: ServerPresence,
  { signingKey }: StandIn,
  practice: readonly Seat[],
): readonly SeatChoice[] {
  const replaced = practice.at(-1);
  return [
    ...(view.table === null || addObstacle(view, presence) ? [] : [{ label: ADD, signingKey, scope: view.table.n }]),
    ...(replaced === undefined ? [] : [{ label: `Replace ${seatName(view, replaced)}`, signingKey, scope: replaced }]),
  ];
}

/** P29, P31: why the validators would not approve another seat, as a sentence. */
function addObstacle(view: View, presence: ServerPresence): string | null {
  if (view.table === null) return null;
  const { n, params } = view.table;
  if (n >= SEATS_MAX || validateParams(params, n + 1) !== undefined)
    return "The table's parameters allow no further seat.";
  const needed = n < 3 ? n : quorum(n + 1);
  const online = onlineOf(linksOf({ ...presence, view }), view);
  return online >= needed ? null : `A new seat needs ${countOf(needed, "validator")} online.`;
}

/** P42: anyone can ask, so all requests share one piece of news. */
function accessNews(view: View, presence: ServerPresence): readonly SeatNews[] {
  const [first, ...more] = view.seat === null ? [] : accessSeekers({ ...presence, view });
  if (first === undefined) return [];
  const title = more.length === 0 ? `${first.name} asks for access` : `${more.length + 1} peers ask for access`;
  return [{ id: "access", title, text: "", choices: [], tab: "roster" }];
}

/** "Eve has seat 1 from #101; it was Ben's". */
function changeNews({ table, past, seatedFrom, tip }: View): readonly SeatNews[] {
  const before = past.at(-1)?.validators;
  if (before === undefined || table === null || tip.height - seatedFrom >= TOLD_BLOCKS) return [];
  const { validators } = table;
  const seat = validators.findIndex(({ signingKey }, i) => signingKey !== before[i]?.signingKey);
  const [owner, former] = [validators[seat], before[seat]];
  const from = `from #${seatedFrom}`;
  const about = { id: `change ${seatedFrom}`, text: "", choices: [] };
  const leaver = before.find((it) => validators.every(({ signingKey }) => signingKey !== it.signingKey));
  if (leaver !== undefined && validators.length < before.length)
    return [
      {
        ...about,
        title: `${countOf(validators.length, "seat")} ${from}: ${shortName(leaver)} is no longer a validator`,
      },
    ];
  if (owner === undefined) return [{ ...about, title: `The table is amended ${from}`, tab: "amendments" }];
  const text = former === undefined ? "" : `It was ${shortName(former)}'s.`;
  return [{ ...about, title: `${shortName(owner)} has seat ${seat} ${from}`, text }];
}

/** Somebody is missing, and nobody else may leave. */
function spareNews(view: View, presence: ServerPresence, shown: Voting | undefined): readonly SeatNews[] {
  const voting = votingOf({ ...presence, view });
  const { seats, n, need, bound } = voting;
  // The notice of its mode speaks for this tab's own seat.
  if (view.seat !== null && !seats.includes(view.seat)) return [];
  if (seats.length !== need || n === need || bound !== null) return [];
  const title = describeVoting(voting);
  if (shown !== undefined && describeVoting(shown) !== title) return [];
  return [
    {
      id: `spare ${view.seatedFrom}`,
      title,
      text: "If one more validator goes offline, the table stops.",
      choices: [],
    },
  ];
}
