/** Creates a table on a web server, and seats browser tabs at it. */
import type { Page } from "playwright";

/** Generous, because all tabs load at once on a machine that may be busy. */
const JOIN_MS = 180_000;

/**
 * Resolves to the table's code.
 * @param wanted the body of `POST /api/rooms`
 */
export async function createTable(origin: string, wanted: object, headers: object = {}): Promise<string> {
  const response = await fetch(`${origin}/api/rooms`, {
    method: "POST",
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify(wanted),
  });
  const text = await response.text();
  if (response.status !== 201) throw new Error(`The server did not create the table: ${response.status} ${text}`);
  return JSON.parse(text).code;
}

/**
 * Creates a table, opens a tab for each seat, and resolves when all tabs are validating.
 * @param newPage opens an empty tab
 */
export async function seatTabs<T extends { readonly seats: number }>(
  origin: string,
  wanted: T,
  newPage: (seat: number) => Promise<Page>,
): Promise<Page[]> {
  const code = await createTable(origin, wanted);
  const pages: Page[] = [];
  for (let seat = 0; seat < wanted.seats; seat++) {
    const page = await newPage(seat);
    await page.goto(`${origin}/r/${code}?new`);
    pages.push(page);
  }
  const wait = { timeout: JOIN_MS, polling: 100 };
  for (const page of pages)
    await page.waitForFunction(() => window.roundtable?.status().role === "validating", null, wait);
  return pages;
}
