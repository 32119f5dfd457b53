import { expect, test } from "vitest";
import type { ActiveFault } from "@/lib/trace/fault";
import type { Faults } from "@/lib/validator/session/faults";
import { openDevnet } from "./devnet";
import { faultsWithDevnet } from "./extension";

const PAUSE: ActiveFault = { id: 1, seat: 3, fault: { type: "pause" }, sinceMs: 1, untilMs: 2 };

test("a tab passes a lie on to a devnet's validator", async () => {
  const lie = { ...PAUSE, fault: { type: "lie", how: "forged VRF" } } as const;
  const inLobby = { store: { getState: () => ({ view: { table: null } }) } };
  const devnet = openDevnet(
    {
      async fetch(_, request) {
        const { order } = JSON.parse(String(request?.body));
        return Response.json({ seats: [3], faults: [], injected: order.fault && { ...PAUSE, fault: order.fault } });
      },
      dateMs: () => 0,
      after: () => () => {},
    },
    inLobby as Parameters<typeof openDevnet>[1],
    "secret",
  );
  await expect.poll(devnet.seats).toEqual([3]);
  expect(await faultsWithDevnet({} as Faults, devnet).inject(lie.fault, 3)).toEqual(lie);
});

test("a tab lists a devnet's fault as soon as it lists the seat, and only once when its view shows the fault", async () => {
  const inLobby = { store: { getState: () => ({ view: { table: null } }) } };
  const devnet = openDevnet(
    { fetch: async () => Response.json({ seats: [3], faults: [PAUSE] }), dateMs: () => 0, after: () => () => {} },
    inLobby as Parameters<typeof openDevnet>[1],
    "secret",
  );
  let inView: readonly ActiveFault[] = [];
  const own: Pick<Faults, "list" | "seats"> = { list: () => inView, seats: () => [] };
  const faults = faultsWithDevnet(own as Faults, devnet);
  await expect.poll(faults.seats).toEqual([3]);
  expect(faults.list()).toEqual([PAUSE]);
  inView = [{ ...PAUSE }];
  expect(faults.list()).toEqual([PAUSE]);
});
