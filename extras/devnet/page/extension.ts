/** A tab that was opened with the secret in a devnet's link controls the devnet's validators. */

import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { controlIn, identityIn } from "@/lib/base/pasted";
import type { TabMemory } from "@/lib/client/seatMemory";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { PageExtension } from "@/lib/page/state/extension";
import { askedFor } from "@/lib/page/state/joining/invite";
import type { Stage } from "@/lib/page/state/lab/lab";
import { partition } from "@/lib/scenarios/partition";
import { type ActiveFault, FAULT_MS_MAX } from "@/lib/trace/fault";
import { checkActiveFault, checkFault, parsePayload, parseSeat } from "@/lib/validator/session/arguments";
import type { Faults } from "@/lib/validator/session/faults";
import type { Devnet } from "./devnet";
import { openDevnet } from "./devnet";

/** Must be called before `openTab`, because it changes the address from which the tab reads its role. */
export function devnetExtension(page: Window, roomCode: string): PageExtension {
  const secret = takeSecret(page, sessionMemory(), roomCode);
  if (secret === null) return {};
  return {
    open({ session }) {
      const platform = { dateMs: Date.now, after: pageTimers.after, fetch: page.fetch.bind(page) };
      const devnet = openDevnet(platform, session, secret);
      return {
        faults: (own) => faultsWithDevnet(own, devnet),
        stage: (own) => stageWithDevnet(own, devnet),
        close: devnet.close,
      };
    },
  };
}

/**
 * Moves the secret from the page's address to the tab's session storage, so that a copied address does not contain it,
 * and makes the tab an observer. Returns the secret, also after a reload; null if the tab has none.
 */
function takeSecret(
  { location, history }: Pick<Window, "location" | "history">,
  memory: TabMemory | null,
  roomCode: string,
): string | null {
  const { pathname, search, hash } = location;
  const key = `roundtable/devnet/${roomCode}`;
  const given = controlIn(hash);
  if (given !== null) {
    const query = askedFor(search).watch ? search : `?watch${search.replace("?", "&")}`;
    replaceAddress(history, `${pathname}${query}#${identityIn(hash.slice(1))}`);
  }
  try {
    if (given !== null) memory?.setItem(key, given);
    return given ?? memory?.getItem(key) ?? null;
  } catch {
    // Without storage, the secret lasts until the tab is reloaded.
    return given;
  }
}

/** Extends the fault controls and the lab from this page's validators to those of a devnet. */
export function faultsWithDevnet(own: Faults, devnet: Devnet): Faults {
  return {
    ...own,
    list() {
      const shown = own.list();
      const isShown = ({ seat, id }: ActiveFault) => shown.some((it) => it.seat === seat && it.id === id);
      return [...shown, ...devnet.faults().filter((fault) => !isShown(fault))];
    },
    seats: () => [...own.seats(), ...devnet.seats()],
    async inject(given, named, forMs = FAULT_MS_MAX) {
      const seat = named === undefined ? null : parseSeat(named);
      if (seat === null || !devnet.seats().includes(seat)) return own.inject(given, named, forMs);
      const fault = checkFault(given);
      const { injected } = await devnet.order({ type: "inject", seat, fault, forMs });
      return present(injected, "the fault that a devnet has injected");
    },
    async heal(fault) {
      const { id, seat } = checkActiveFault(fault);
      await (devnet.seats().includes(seat) ? devnet.order({ type: "heal", seat, id }) : own.heal(fault));
    },
    async healAll() {
      const here = await own.healAll();
      return here + (devnet.seats().length === 0 ? 0 : ((await devnet.order({ type: "healAll" })).healed ?? 0));
    },
  };
}

const BRIDGED = "It needs a table without observers: at a devnet, this tab and the gateway connect the two sides.";

/** @param own must inject and heal through {@link faultsWithDevnet} */
function stageWithDevnet(own: Stage, devnet: Devnet): Stage {
  return {
    ...own,
    unfit: (scenario) => (scenario === partition && devnet.seats().length > 0 ? BRIDGED : null),
    sight() {
      const sight = own.sight();
      return (
        sight && {
          ...sight,
          cast: [...devnet.seats(), ...sight.cast],
          views: new Map([...devnet.views(), ...sight.views]),
        }
      );
    },
    async perform(act) {
      if ((act.type !== "submit" && act.type !== "restart") || !devnet.seats().includes(act.seat))
        return own.perform(act);
      const order =
        act.type === "submit" ? { type: act.type, seat: act.seat, payload: toHex(parsePayload(act.text)) } : act;
      return (await devnet.order(order)).sent ?? null;
    },
  };
}
