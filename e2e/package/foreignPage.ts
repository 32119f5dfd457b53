/** A page of another site that uses the package roundtable-sdk as it is installed. */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { type BrowserContext, expect } from "@playwright/test";
import type { Client } from "@/extras/sdk/api";
import { listenLocally } from "@/lib/network/testing/loopback";

export interface ForeignSite {
  readonly origin: string;
  /** The height of the newest block, as a page of this site verifies it. */
  headIn(context: BrowserContext, link: string): Promise<number>;
  stop(): void;
}

/** @param folder in which the package is installed */
export async function openForeignSite(folder: string): Promise<ForeignSite> {
  const module = readFileSync(join(folder, "node_modules/roundtable-sdk/index.mjs"));
  const server = createServer(({ url }, response) => {
    const isModule = url === "/sdk.mjs";
    response.setHeader("content-type", isModule ? "text/javascript" : "text/html");
    response.end(isModule ? module : "<!doctype html><title>A rollup</title>");
  });
  const origin = `http://127.0.0.1:${await listenLocally(server)}`;
  return {
    origin,
    async headIn(context, link) {
      const page = await context.newPage();
      const complaints: string[] = [];
      page.on("pageerror", (error) => complaints.push(error.message));
      await page.goto(origin);
      const height = await page.evaluate(
        async ([path = "", table = ""]) => {
          const sdk = (await import(path)) as { createClient(options: object): Client };
          const { header } = await sdk.createClient({ url: new URL(table).origin, table }).getHead();
          return header.height;
        },
        ["/sdk.mjs", link],
      );
      expect(complaints).toEqual([]);
      await page.close();
      return height;
    },
    stop: () => void server.close(),
  };
}
