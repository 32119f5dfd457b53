/** The fixture with the devnet that a worker's tests share. */
import { expect, test, type Validator } from "@/lib/playwright/index";

// Its own option gives this file its own worker. In another file's worker, `failRound` would find this devnet.
test.use({ devnetOptions: { evm: false } });

test("roundtable.heal ends a partition of the shared devnet", async ({ roundtable, devnet }) => {
  const [alfa, ...others] = devnet.validators as [Validator, ...Validator[]];
  await roundtable.partition(others, [alfa]);
  await expect.poll(alfa.view).toMatchObject({ faults: [{ fault: { type: "cut" } }] });
  await roundtable.heal();
  await expect(devnet.validators).toFinalize((await alfa.submit("pay Ben 5")).id);
});
