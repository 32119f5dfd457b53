/**
 * The live table as a stage for the lab. Scenarios act on this page's validators, and observe the table through this
 * page's view.
 */
import type { Act, Sent } from "@/lib/lab/scenarios/scenario";
import type { PageBridge } from "@/lib/page/state/bridge/pageBridge";
import type { Faults } from "@/lib/validator/session/faults";
import type { OwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import type { Stage } from "./lab";

export function createLiveStage(
  host: Pick<Session, "store" | "rouse">,
  own: OwnSeats,
  faults: Pick<Faults, "inject" | "healAll">,
  dateMs: () => number,
  bridge: () => Pick<PageBridge, "sight" | "perform"> | undefined = () => undefined,
): Stage {
  async function submit(seat: number, text: string): Promise<Sent> {
    const { txId, duplicate } = await own
      .sessionOf(seat)
      .node()
      .ask({
        type: "submit",
        payload: new TextEncoder().encode(text),
        namespace: 0,
        salt: new Uint8Array(0),
      });
    return { seat, id: txId, duplicate };
  }

  return {
    rouse: host.rouse,
    sight() {
      const { view, left } = host.store.getState();
      // A tab that has left still displays its last view, but receives nothing.
      if (view.table === null || left) return null;
      const seated = own.seated();
      const practice = own.practice();
      return {
        nowMs: dateMs(),
        view,
        // The user's own validator is used last, because faults in it would stop the displayed view.
        cast: [...practice, ...seated.map(({ seat }) => seat).filter((seat) => !practice.includes(seat))],
        liars: practice,
        bridge: bridge()?.sight(),
        views: new Map(seated.map(({ seat, session }) => [seat, session.store.getState().view])),
      };
    },
    async perform(act: Act) {
      switch (act.type) {
        case "inject":
          await faults.inject(act.fault, act.seat);
          return null;
        case "heal":
          await faults.healAll();
          return null;
        case "restart":
          own.sessionOf(act.seat).node().post({ type: "restart" });
          return null;
        case "vouch": {
          const { store, seats } = own.sessionOf(act.seat);
          const [newcomer] = store.getState().view.standIns;
          if (newcomer !== undefined) await seats.vouch(newcomer.signingKey, act.given ?? "handover");
          return null;
        }
        case "handOver": {
          const { store, seats } = own.sessionOf(act.seat);
          const [newcomer] = store.getState().view.standIns;
          if (newcomer !== undefined) await seats.handOver(newcomer.signingKey);
          return null;
        }
        case "submit":
          return submit(act.seat, act.text);
        case "bridge":
          await bridge()?.perform(act.order);
          return null;
        case "buy":
          throw new Error("only a sandbox has a pool");
        case "swap":
        case "readSwaps":
          return (await import("./marketActs")).performOnMarket(own.sessionOf(act.seat), act);
      }
    },
  };
}
