/** The addresses at which other devices reach the requested page, for its links and QR codes. */
import { hostname, networkInterfaces } from "node:os";
import { headers } from "next/headers";
import { isHiddenByProxy } from "@/lib/server/http/exchange";
import { listenAddress, originsForOthers } from "@/lib/server/http/reach";

/** Null if the page's own address works for others too. */
export async function originsHere(): Promise<readonly string[] | null> {
  const said = await headers();
  const from = isHiddenByProxy({ headers: said }) ? null : said.get("x-forwarded-for");
  const asked = { host: said.get("x-forwarded-host") ?? said.get("host"), from };
  return originsForOthers(asked, listenAddress(process.env.HOSTNAME, hostname()), networkInterfaces());
}
