import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ActiveFault } from "@/lib/trace/fault";
import { viewOf } from "@/lib/trace/testing/samples";
import { injectAll, isHealedBy, partition, type Validator } from "./validator";

test("a new partition replaces all earlier cuts, and never opens a link that both cut", async () => {
  let [active, ids]: [ActiveFault[], number] = [[], 0];
  const history: ActiveFault[][] = [];
  function validatorAt(seat: number): Validator {
    const calls: Partial<Validator> = {
      view: async () => viewOf([], { seat }),
      async inject(fault) {
        await setTimeout(seat);
        const added = { id: ++ids, seat, fault, sinceMs: 0, untilMs: 1 };
        active = [...active, added];
        return added;
      },
      async heal(only) {
        active = active.filter((it) => it.seat !== seat || !isHealedBy(only, it));
        history.push(active);
      },
    };
    return calls as Validator;
  }
  const [ada, ben, cai, dee] = [validatorAt(0), validatorAt(1), validatorAt(2), validatorAt(3)];
  await partition([ada, ben, cai], [dee]);
  await ada.inject({ type: "cut", seats: [1] });
  await ada.inject({ type: "delay", delayMs: 5 });
  history.length = 0;
  await partition([ada, ben], [cai], [dee]);

  const cutsIn = (faults: readonly ActiveFault[]) =>
    faults.flatMap(({ seat, fault }) => (fault.type === "cut" ? `${seat}: ${fault.seats}` : [])).sort();
  expect(cutsIn(active)).toEqual(["0: 2,3", "1: 2,3", "2: 0,1,3", "3: 0,1,2"]);
  expect(active.map(({ fault }) => fault.type)).toContain("delay");
  for (const faults of history) expect(cutsIn(faults)).toEqual(expect.arrayContaining(cutsIn(active)));
});

test("if one validator refuses its fault, the faults of the others end, also one that is injected later", async () => {
  const healed: unknown[] = [];
  const late: Partial<Validator> = {
    inject: (fault) => setTimeout(5, { id: 7, seat: 0, fault, sinceMs: 0, untilMs: 1 }),
    heal: async (only) => void healed.push(only),
  };
  const refusing: Partial<Validator> = { inject: () => Promise.reject(new Error("too many")) };
  const faults = [late, refusing].map((it) => [it as Validator, { type: "pause" }] as const);
  await expect(injectAll(faults)).rejects.toThrow("too many");
  expect(healed).toMatchObject([{ id: 7 }]);
});
