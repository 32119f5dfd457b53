/** Beside the main story in table.story.spec.ts: a tampered proof, typing, dropped files, and a late observer. */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, expectRole, expectSameTip, test } from "@/e2e/helpers/actors";
import { openOneTable } from "@/e2e/helpers/oneTable";
import { runInPage } from "@/e2e/helpers/pageProgram";

const CHECKER = "e2e/helpers/checker.page.ts";

test.describe("on a table with one validator", () => {
  const table = openOneTable(1);

  test("a proof with one flipped bit fails verification", async () => {
    const [ada] = (await table.begin()).actors as [Actor];
    const { id } = await ada.submit("a bit");
    await expectFinal(ada, id);
    await runInPage(ada.page, CHECKER);
    const file = await ada.page.evaluate((txId) => window.checker.proofOf(txId), id);
    // All of them in one call: handing each over would take longer than checking it.
    const { checked, accepted } = await ada.page.evaluate(async (proof) => {
      const { bytes, ...rest } = JSON.parse(proof) as { bytes: string };
      const accepted: number[] = [];
      let checked = 0;
      for (let at = 0; at < bytes.length; at += 2) {
        const digit = (Number.parseInt(bytes.charAt(at), 16) ^ 1).toString(16);
        const tampered = JSON.stringify({ ...rest, bytes: bytes.slice(0, at) + digit + bytes.slice(at + 1) });
        if ((await window.checker.checkProof(tampered)).at(-1)?.ok) accepted.push(at);
        checked++;
      }
      return { checked, accepted };
    }, file);
    expect(checked).toBeGreaterThan(100);
    expect(accepted).toEqual([]);
  });

  test("a double submit sends one transaction, and keeps text that is typed meanwhile", async () => {
    const { actors, height } = await table.begin();
    const [ada] = actors as [Actor];
    const field = ada.page.getByRole("textbox", { name: "A transaction" });
    await field.fill("once");
    await field.evaluate((input: HTMLTextAreaElement) => {
      input.form?.requestSubmit();
      input.form?.requestSubmit();
      Object.getOwnPropertyDescriptor(HTMLTextAreaElement.prototype, "value")?.set?.call(input, "and then");
      input.dispatchEvent(new Event("input", { bubbles: true }));
    });
    const ordered = async () => ada.order((await ada.status()).tip.height, height);
    await expect.poll(async () => (await ordered()).length).toBe(1);
    await expect(field).toHaveValue("and then");
    await field.press("Enter");
    await expect(field).toHaveValue("");
    // A second "once" would stand before it.
    await expect.poll(async () => (await ordered()).length).toBe(2);
  });

  test("a file dropped outside the drop zone is checked without leaving the page", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    await expect(page.getByRole("navigation", { name: "Views" })).toBeVisible();
    const drop = (name: string, text: string) =>
      page.evaluate(
        ([called, content]) => {
          const dataTransfer = new DataTransfer();
          dataTransfer.items.add(new File([content], called));
          const dropped = new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true });
          document.body.dispatchEvent(dropped);
          return dropped.defaultPrevented;
        },
        [name, text] as const,
      );
    expect(await drop("trace.ndjson", "")).toBe(true);
    await expect(page.getByText("trace.ndjson is a trace")).toBeVisible();
    expect(await drop("proof.json", "{}")).toBe(true);
    await expect(page.getByRole("dialog", { name: "proof.json" }).getByRole("alert")).toContainText(
      "This is not a valid proof file",
    );
  });

  test("the page opens a dropped file even if the element under the pointer is removed during the drag", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    await expect(page.getByRole("navigation", { name: "Views" })).toBeVisible();
    const accepted = await page.evaluate(() => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File(["{}"], "late.json"));
      const target = document.body.appendChild(document.createElement("p"));
      const isAccepted = (type: string): boolean =>
        !target.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
      const [dragenter, dragover] = [isAccepted("dragenter"), isAccepted("dragover")];
      target.remove();
      return { dragenter, dragover, drop: isAccepted("drop") };
    });
    expect(accepted).toEqual({ dragenter: true, dragover: true, drop: true });
    await expect(page.getByRole("dialog", { name: "late.json" })).toBeVisible();
  });
});

test("a non-voting tab that joins late downloads and verifies every block", async ({ network, browser }) => {
  const actors = await network.open(2);
  const [ada] = actors as [Actor];
  const { id } = await ada.submit("long ago");
  await expectFinal(ada, id);
  await expectBlocks(ada, 3);
  const elsewhere = await browser.newContext();
  const guest = await network.tab((await ada.status()).room, "?watch", elsewhere);
  await expectRole(guest, "observing");
  expect(await guest.status()).toMatchObject({ seat: null, why: "asked" });
  await expectFinal(guest, id);
  await expectSameTip(...actors, guest);
  await runInPage(guest.page, CHECKER);
  const { height } = (await guest.status()).tip;
  const steps = await guest.page.evaluate(
    async ([txId, until]) => window.checker.checkChain(until, await window.checker.proofOf(txId)),
    [id, height] as const,
  );
  expect(steps.filter(({ ok }) => !ok)).toEqual([]);
  expect(steps).toHaveLength(7 * height);
  await elsewhere.close();
});
