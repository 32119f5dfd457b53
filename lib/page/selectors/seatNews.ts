/** What a page says of amendments and of seats that change hands, the most urgent first (P31, P41). */
import { countOf } from "@/lib/base/words";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { vouchersNeeded } from "@/lib/protocol/chain/seatChange";
import type { View } from "@/lib/trace/view";
import { nameParts } from "./names";
import { accessSeekers, isListedReader } from "./readers";
import { listWords, seatName } from "./rounds";
import { isHere, linkOf, type ServerPresence } from "./seatSummary";

export interface SeatNews {
  /** Tells one piece of news from the next, so that it can be dismissed. */
  readonly id: string;
  readonly title: string;
  readonly text: string;
  /** Somebody for whom this person could vouch, and the seat that they could get by it. */
  readonly newcomer: { readonly signingKey: PublicKey; readonly name: string; readonly seat: Seat | null } | null;
  /** The tab of the Validators view that has the details. */
  readonly tab?: "roster" | "amendments";
}

type StandIn = View["standIns"][number];

/** For how many blocks a change of the validators is told. */
const TOLD_BLOCKS = 60;

export function seatNews(view: View, presence: ServerPresence, nowMs: number): readonly SeatNews[] {
  if (view.table?.params.awayMs === undefined) return [];
  return [
    ...motionNews(view),
    ...awayNews(view, nowMs),
    ...newcomerNews(view),
    ...accessNews(view, presence),
    ...changeNews(view),
    ...spareNews(view, presence),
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
    const title = `${listWords(seats.map((seat) => seatName(view, seat)))} ${seats.length === 1 ? "proposes" : "propose"} ${what}`;
    const text = `It has ${seats.length} of the ${table?.q} approvals that it needs.`;
    return { id: `motion ${id}`, title, text, newcomer: null, tab: "amendments" };
  });
}

function awayNews(view: View, nowMs: number): readonly SeatNews[] {
  return view.away.map(({ seat, sinceMs }) => {
    const standIn = view.standIns.find((each) => each.seat === seat) ?? view.standIns[0];
    const title = `${seatName(view, seat)} is offline`;
    if (standIn === undefined)
      return { id: `away ${seat}`, title, text: "Anyone with the table's link can stand in.", newcomer: null };
    const { signingKey, isVouched } = standIn;
    const name = shortName(standIn);
    const canHelp = view.seat !== null && !(isVouched && standIn.seat === seat && hasApproved(view, standIn));
    return {
      id: `away ${seat} ${signingKey}`,
      title,
      text: takeoverWords(view, standIn, nowMs - sinceMs),
      newcomer: canHelp ? { signingKey, name, seat } : null,
    };
  });
}

const hasApproved = ({ seat: own }: View, { approvals }: StandIn): boolean =>
  approvals.some(({ seat, vouched }) => seat === own && vouched);

/** "In 5 min Eve takes over", or what is still missing for that. */
function takeoverWords({ table }: View, standIn: StandIn, silentMs: number): string {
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

/** To validators only: nobody else can vouch. */
const newcomerNews = ({ standIns, seat, away, table }: View): readonly SeatNews[] =>
  seat === null || away.length > 0
    ? []
    : standIns
        .filter(({ isVouched, signingKey }) => !isVouched && !isListedReader({ table }, signingKey))
        .map((standIn) => {
          const { signingKey } = standIn;
          const name = shortName(standIn);
          const text = `If you know ${name}, vouch for them, so that a validator can hand its seat to them. The Validators view has more choices.`;
          return {
            id: `newcomer ${signingKey}`,
            title: `${name} is waiting for a seat`,
            text,
            newcomer: { signingKey, name, seat: null },
          };
        });

/** P42: anyone can ask, so all requests share one piece of news. */
function accessNews(view: View, presence: ServerPresence): readonly SeatNews[] {
  const [first, ...more] = view.seat === null ? [] : accessSeekers({ ...presence, view });
  if (first === undefined) return [];
  const title = more.length === 0 ? `${first.name} asks for access` : `${more.length + 1} peers ask for access`;
  return [{ id: "access", title, text: "", newcomer: null, tab: "roster" }];
}

/** "Eve has seat 1 from #101; it was Ben's". */
function changeNews({ table, past, seatedFrom, tip }: View): readonly SeatNews[] {
  const before = past.at(-1)?.validators;
  if (before === undefined || table === null || tip.height - seatedFrom >= TOLD_BLOCKS) return [];
  const { validators } = table;
  const seat = validators.findIndex(({ signingKey }, i) => signingKey !== before[i]?.signingKey);
  const [owner, former] = [validators[seat], before[seat]];
  const from = `from #${seatedFrom}`;
  const about = { id: `change ${seatedFrom}`, text: "", newcomer: null };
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
function spareNews(view: View, presence: ServerPresence): readonly SeatNews[] {
  const { n, q } = view.table ?? { n: 0, q: 0 };
  const links = Array.from({ length: n }, (_, seat) => linkOf(view, seat, presence));
  const here = links.filter(isHere).length;
  if (here !== q || n === q || view.away.length > 0 || links.includes("linking")) return [];
  const title = `${here} online, ${q} needed`;
  return [
    {
      id: `spare ${view.seatedFrom}`,
      title,
      text: "If one more validator goes offline, the table stops.",
      newcomer: null,
    },
  ];
}
