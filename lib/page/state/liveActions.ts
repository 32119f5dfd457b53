/**
 * The tab as components get it: an action that changes the table first returns a held view to live, where its effect can be
 * seen. Scenarios and `window.roundtable` use the original parts, so their actions do not move the view.
 */
import type { Tab } from "./tab";

const wrapped = new WeakMap<Tab, Tab>();

/** Returns the same object for the same tab. A recording has no live view, and stays as it is. */
export function withLiveActions(tab: Tab): Tab {
  const result = wrapped.get(tab) ?? (tab.replay === undefined ? wrapActions(tab) : tab);
  wrapped.set(tab, result);
  return result;
}

function wrapActions(tab: Tab): Tab {
  const { session, browser, payments } = tab;

  function live<K extends string, T extends Record<K, (...given: never[]) => unknown>>(part: T, ...actions: K[]): T {
    const wrap =
      (name: K) =>
      (...given: never[]) => {
        returnToLive(tab);
        return part[name](...given);
      };
    return { ...part, ...Object.fromEntries(actions.map((name) => [name, wrap(name)])) };
  }

  return {
    ...live(tab, "submit"),
    session: {
      ...live(session, "pause", "resume", "leave"),
      seats: live(session.seats, "standIn", "vouch", "handOver", "request", "withdraw"),
    },
    submissions: live(tab.submissions, "add"),
    faults: live(tab.faults, "inject", "heal", "healAll"),
    load: live(tab.load, "start", "stop", "burst"),
    lab: live(tab.lab, "run"),
    ...(payments && { payments: live(payments, "set") }),
    ...(browser && {
      browser: {
        ...browser,
        seated: () =>
          browser.seated().map((it) => ({ ...it, session: { ...it.session, seats: live(it.session.seats, "vouch") } })),
      },
    }),
  };
}

/** Call it directly for an action that bypasses the tab's methods, such as a message to a worker. */
export function returnToLive({ player }: Pick<Tab, "player">): void {
  if (player.store.getState().mode !== "live") player.live();
}
