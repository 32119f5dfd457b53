/** The page oracle excuses a late first link, a vote floor and a late founder, but nothing else. */
import { afterEach, expect, test, vi } from "vitest";
import { noticesOf } from "@/components/notices/notices";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { PRESETS } from "@/lib/protocol/chain/params";
import { followCatchUp, passTime } from "@/lib/trace/reduceCatchUp";
import { countSilence } from "@/lib/trace/reduceSeats";
import { returnWithPages } from "./returns";
import { runWithPages } from "./runs";

vi.mock("@/lib/trace/reduceCatchUp", { spy: true });
vi.mock("@/lib/trace/reduceSeats", { spy: true });
vi.mock("@/components/notices/notices", { spy: true });
afterEach(() => vi.resetAllMocks());

/** The table is idle and heals at block 18. Seat 14 has lost its votes, and votes again from block 22. */
const FLOOR_SEED = 740852991;
const foundAtFloor = () => runWithPages(FLOOR_SEED, configFor("swarm", FLOOR_SEED, null)).violation?.detail;

test("the oracle finds a page that catches up at every new link", () => {
  vi.mocked(followCatchUp).mockImplementation((view, event) => {
    if (event.type === "peerUp" && view.tip.height > 0)
      view.catchUp = { from: 1, hasMissed: false, activeAt: event.at, isStalled: false, news: [] };
    else if (event.at - (view.catchUp?.activeAt ?? event.at) > 15_000) view.catchUp = undefined;
  });
  vi.mocked(passTime).mockImplementation((view) => view);
  const plan = { params: PRESETS.live, seats: 4, how: "close", absentMs: 30_000, cpuMs: 0 } as const;
  expect(returnWithPages(1, plan).violation?.detail).toContain("catching up without a reason");
});

test("the oracle finds a page that still misses a validator above its vote floor", () => {
  vi.mocked(countSilence).mockImplementation((view, { type, seat }) => {
    if (type === "silent" && seat === 14)
      view.seats = view.seats.map((it, at) => (at === seat ? { ...it, silence: { seat, height: 1, round: 0 } } : it));
  });
  expect(foundAtFloor()).toContain("a warning does not end");
});

test("the oracle finds another warning that lasts as long as a validator is below its vote floor", () => {
  vi.mocked(noticesOf).mockImplementation(({ view }) =>
    view.tip.height >= 18 && view.tip.height < 22
      ? [{ kind: "storage-full", tone: "warn", title: "", text: "", action: "none" }]
      : [],
  );
  expect(foundAtFloor()).toContain("a warning does not end (storage-full");
});

test("the oracle finds a page that takes a restart during the founding for a first start", async () => {
  const real = await vi.importActual<{ followCatchUp: typeof followCatchUp }>("@/lib/trace/reduceCatchUp");
  vi.mocked(followCatchUp).mockImplementation((view, event, before) => {
    if (event.type !== "entered" || event.cause !== "restart") real.followCatchUp(view, event, before);
  });
  const { violation } = runWithPages(740852491, configFor("envelope", 740852491, null));
  expect(violation?.detail).toContain("rule 7: a page that is behind shows");
});
