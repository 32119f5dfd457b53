/** Two visitors share a contract of their own, through the page alone. */
import { expect, type Locator, type Page } from "@playwright/test";
import { expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { EVM } from "@/e2e/helpers/ethereumNodes";
import GUESTBOOK from "@/extras/ethereum/page/contracts/testing/guestbook.json" with { type: "json" };

const card = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
const press = (within: Locator, name: string) => within.getByRole("button", { name, exact: true }).click();

async function drop(target: Locator, name: string, json: unknown): Promise<void> {
  const file = { name, text: JSON.stringify(json) };
  await target.evaluate((element, { name, text }) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], name));
    element.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, file);
}

async function openFunction(contracts: Locator, signature: string): Promise<Locator> {
  const item = contracts.getByRole("listitem").filter({ hasText: signature });
  await item.getByText(signature).click();
  return item;
}

test("a visitor deploys and calls a contract, and a second visitor loads the contract by address and sees its events", async ({
  network,
  browser,
}) => {
  const code = await network.room({ seats: 1, params: EVM });
  const ada = await network.tab(code, "?new");
  await expectRole(ada, "validating");
  // The tabs of one browser share their contracts.
  const elsewhere = await browser.newContext({ reducedMotion: "reduce" });
  const ben = await network.tab(code, "?watch&v=ethereum", elsewhere);
  const [mine, theirs] = [card(ada.page, "Your contracts"), card(ben.page, "Your contracts")];

  await drop(ada.page.getByRole("main", { name: "Live" }), "Guestbook.json", GUESTBOOK);
  await press(card(ada.page, "Your account"), "Get funds");
  await expect(card(ada.page, "Your account")).toContainText("Balance: 10 ETH");
  await mine.getByLabel("title_").fill("Workshop");
  await mine.getByLabel("limit_").fill("256");
  await press(mine, "Deploy");
  await expect(mine.getByLabel("limit_")).toHaveAccessibleDescription("The range of uint8 is 0 to 255.");
  await expect(mine.getByLabel("limit_")).toBeFocused();
  await mine.getByLabel("limit_").fill("12");
  await mine.getByLabel("Ether to send").fill("1");
  await press(mine, "Deploy");
  const address = (await mine.getByRole("link", { name: /^0x\w{40}$/ }).textContent()) ?? "";

  await drop(theirs, "package.json", { name: "workshop" });
  await expect(theirs.getByRole("alert")).toContainText("package.json has no ABI.");
  await expect(ben.page.getByRole("dialog")).toHaveCount(0);
  const buffer = Buffer.from(JSON.stringify(GUESTBOOK.abi));
  await theirs.getByLabel("Artifact file").setInputFiles({ name: "Book.json", mimeType: "application/json", buffer });
  await theirs.getByLabel("Contract address").fill(address);
  await expect(ben.page.getByRole("heading", { name: /^Ethereum block 2/ })).toBeVisible({ timeout: JOIN_MS });
  await press(theirs, "Attach");
  const totals = await openFunction(theirs, "totals()");
  await expect(totals.getByRole("definition")).toHaveText(["0", "1000000000000000000"]);

  const sign = await openFunction(mine, "sign(string, uint256[])");
  await sign.getByLabel("text").fill("far too many words");
  await sign.getByLabel("marks").fill("[9007199254740993]");
  await press(sign, "Send");
  await expect(sign.getByRole("alert")).toContainText("TooLong(length: 18, limit: 12)");
  await sign.getByLabel("text").fill("<b>Hello</b>");
  await press(sign, "Send");
  await expect(sign.getByRole("status")).toContainText("Executed");
  await expect(card(ben.page, "Events of the contract")).toContainText(/Signed.*"<b>Hello<\/b>"/);
  await expect(totals.getByRole("definition").first()).toHaveText("1");

  await drop(mine, "Guestbook.json", GUESTBOOK);
  await sign.getByRole("link", { name: /^0x/ }).click();
  await expect(card(ada.page, "Explorer")).toContainText(/by your ABI of Guestbook.*\[9007199254740993\].*Signed/);
  await expectAccessible(ada.page, "an artifact, a contract and its decoded transaction");

  await ben.reload();
  await expect(card(ben.page, "Events of the contract")).toContainText("Signed", { timeout: JOIN_MS });
  await press(theirs, "Remove");
  await expect(theirs.getByRole("heading", { name: "Book" })).toHaveCount(0);
  await elsewhere.close();
});
