/** People whose WebSockets reach the server can join the table, whatever their network does to WebRTC. */
import { test as base, expect } from "@playwright/test";
import { openTunnel } from "@/lib/network/testing/tunnel";
import { type Actor, createNetwork, expectFinal, expectRole, expectSameOrder } from "./actors";
import { expectRelayed, withoutUdp } from "./walls";

base(
  "four tabs without UDP, behind a tunnel, finalize transactions before, during and after one validator's pause",
  async ({ context, baseURL }) => {
    const tunnel = await openTunnel(baseURL ?? "", { holdsBack: true, rewrites: ["host", "origin"] });
    try {
      await withoutUdp(context);
      const network = createNetwork(context, tunnel.origin);
      const actors = await network.open(4);
      const [ada, ben, , dee] = actors as [Actor, Actor, Actor, Actor];
      for (const actor of actors) await expectRelayed(actor, 3);

      const before = await ada.submit("before the pause");
      await expectFinal(dee, before.id);
      await dee.pause();
      const during = await ben.submit("during the pause");
      await expectFinal(ada, during.id);
      await dee.resume();
      await expectRole(dee, "validating");
      const after = await dee.submit("after the pause");
      await expectSameOrder(actors, [before.id, during.id, after.id]);

      const notice = ada.page.getByText("Your links go through the server");
      await expect(notice).toBeVisible();
      await ada.page.getByRole("button", { name: "Dismiss" }).click();
      await ada.page.reload();
      await expectRole(ada, "validating");
      await expect(ada.page.getByRole("button", { name: /^Seat \d.*through the server/ }).first()).toBeVisible();
      await expect(notice, "a person is told once").toBeHidden();
      expect(network.mishaps).toEqual([]);
    } finally {
      await tunnel.close();
    }
  },
);
