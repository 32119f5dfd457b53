/** Where "Join with a code" leads: to a table, or to any other page of Roundtable whose link was pasted. */
import { addressIn, tableLinkIn, visible } from "@/lib/base/pasted";
import type { ViewPaths } from "@/lib/page/state/chain/tableAddress";
import { fourPath, keyStartsIn } from "@/lib/page/state/joining/fourAddress";
import { destinationOf } from "@/lib/page/state/joining/roomCode";

/** One slash, because two precede a host's name. */
const PAGE = /(?<!\/)\/(r|four|m|remote|replay|sandbox|docs)(?![\w-])([^\s>]*)/i;

/** An address on this server; null if the text has neither a link nor a code. */
export function pastedAddress(typed: string, extra: readonly ViewPaths[] = []): string | null {
  const text = visible(typed);
  // A server's path prefix may look like a page.
  const [, name = "r", rest = ""] = /\/r\//i.test(text) ? [] : (PAGE.exec(text) ?? []);
  const page = name.toLowerCase();
  if (page === "r") return destinationOf(text, extra);
  if (page !== "four") return addressIn(`/${page}${rest}`);
  const link = tableLinkIn(text.replace(/\/four\//i, "/r/"));
  return link && `${fourPath(link.code, keyStartsIn(link.query))}${link.identity && `#${link.identity}`}`;
}
