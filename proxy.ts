/** Gives each page a content security policy with a fresh nonce. Next calls it before it renders the page. */
import { type NextRequest, NextResponse } from "next/server";
import { NONCE_HEADER, pagePolicy } from "@/lib/server/http/policy";
import { isMissingFromManual, ruleAt } from "@/lib/server/published/files";

const PAGE_NAME = /^\/(r|four|m|remote|replay|sandbox)(?=\/|$)/i;

export function proxy(request: NextRequest): NextResponse {
  // Next's routes are case-sensitive, and a link that was typed in capitals begins with `/R/`.
  const pathname = request.nextUrl.pathname.replace(PAGE_NAME, (name) => name.toLowerCase());
  if (pathname !== request.nextUrl.pathname)
    return NextResponse.redirect(new URL(`${pathname}${request.nextUrl.search}`, request.url));
  const rule = ruleAt(pathname);
  if (rule !== undefined) return NextResponse.redirect(new URL(rule, request.url));
  const nonce = Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString("base64");
  const policy = pagePolicy(nonce, process.env.NODE_ENV === "development", pathname);
  const headers = new Headers(request.headers);
  headers.set(NONCE_HEADER, nonce);
  // Next reads the nonce from here and puts it on the scripts and styles it writes.
  headers.set("content-security-policy", policy);
  // A page can set its status only by `notFound`, which Next renders without the layout, so that the page stays blank.
  const status = isMissingFromManual(pathname) ? 404 : 200;
  const response = NextResponse.next({ request: { headers }, status });
  response.headers.set("content-security-policy", policy);
  return response;
}

/** Pages only: next.config.ts sets the policies of data and files. Next requires a literal here. */
export const config = { matcher: "/((?!api/|_next/static/|icon.svg|stream.js).*)" };
