/** Notices about the browser and its device: a wrong clock, unprotected keys, discarded tabs. */
import { countOf } from "@/lib/base/format";
import type { Notice } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";

/** Smaller offsets are not reported; P15 allows far more. */
const TOLD_MS = 1_500;

export const browserNotices = (state: PageState): readonly (Notice | null)[] => [
  clockNotice(state),
  httpNotice(state),
  keyNotice(state),
  discardNotice(state),
];

function clockNotice({ clockOffMs }: PageState): Notice | null {
  if (clockOffMs === null || Math.abs(clockOffMs) < TOLD_MS) return null;
  return {
    kind: "clock-off",
    tone: "warn",
    title: `This clock is ${describeTime(Math.abs(clockOffMs))} ${clockOffMs > 0 ? "ahead of" : "behind"} the server's`,
    text: "Rounds do not depend on clocks, but validators reject a block whose timestamp is too far in the future. Correct this device's clock.",
    action: "none",
  };
}

const UNITS = [
  [86_400_000, "day"],
  [3_600_000, "hour"],
  [60_000, "minute"],
] as const;

/** Uses only the largest unit. */
function describeTime(ms: number): string {
  const [unitMs, unit] = UNITS.find(([atLeastMs]) => ms >= 0.95 * atLeastMs) ?? [0, ""];
  return unitMs === 0 ? `${(ms / 1_000).toFixed(1)} s` : countOf(Math.round(ms / unitMs), unit);
}

const httpNotice = ({ self }: PageState): Notice | null =>
  self?.overPlainHttp === true
    ? {
        kind: "plain-http",
        tone: "warn",
        title: "This page was loaded over plain http",
        text: "An attacker on the network could have modified the page and could act in your name. Everything works, but signatures are a little slower.",
        action: "dismiss",
      }
    : null;

/** Over plain http keys are unprotected too; the notice about plain http covers that. */
const keyNotice = ({ self }: PageState): Notice | null =>
  self?.isKeyReadable === true && !self.overPlainHttp
    ? {
        kind: "readable-key",
        tone: "plain",
        title: "Your seat's key is not protected in this browser's storage",
        text: "This browser cannot store protected keys here, like Safari in a private window or in Lockdown Mode. Anyone who can read its storage can vote in your name.",
        action: "dismiss",
      }
    : null;

const discardNotice = ({ wasDiscarded, view }: PageState): Notice | null =>
  wasDiscarded
    ? {
        kind: "discarded",
        tone: "plain",
        title: "Your browser discarded this tab",
        text: `The tab was hidden, and ${view.seat === null ? "was offline until now" : "its validator was offline until now. Your seat and your votes were kept"}. To prevent this, keep the tab open in its own window, or add this site to those that always stay active (in Chrome: Settings, Performance).`,
        action: "dismiss",
      }
    : null;
