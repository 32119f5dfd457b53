/** The layout of every page: language, fonts, colours. */

import type { Metadata, Viewport } from "next";
import { headers } from "next/headers";
import type { ReactNode } from "react";
import { NextRoutes } from "@/components/navigation/nextRoutes";
import { Providers } from "@/components/theme/providers";
import { BROWSER_CHECK, ORIGIN_CHECK } from "@/lib/server/http/browserCheck";
import { FIRST_SCRIPT } from "@/lib/server/http/firstScript";
import { NONCE_HEADER } from "@/lib/server/http/policy";
import { GeistMono, GeistSans } from "./fonts";
import "./globals.css";

export const metadata: Metadata = {
  title: "Roundtable",
  description: "A distributed sequencer for Layer-2 transactions whose validators are browser tabs.",
  // The page has a dark theme of its own. The extension Dark Reader would put light text on the blocks' light colours.
  other: { "darkreader-lock": "true" },
};

export const viewport: Viewport = {
  themeColor: [
    { media: "(prefers-color-scheme: light)", color: "#ffffff" },
    { media: "(prefers-color-scheme: dark)", color: "#0b0f14" },
  ],
};

const CHECKS = `${BROWSER_CHECK};${ORIGIN_CHECK}`;

export default async function RootLayout({ children }: { readonly children: ReactNode }) {
  const nonce = (await headers()).get(NONCE_HEADER) ?? undefined;
  return (
    // The theme script changes this element before hydration. Pages are not translated, because a browser that
    // translates a page replaces React's text nodes, which then no longer change.
    <html
      lang="en"
      translate="no"
      // Next's own servers have no relay. A tab could not tell that from a proxy that blocks WebSockets.
      data-relay={globalThis.roundtableHub?.relay ? undefined : "none"}
      suppressHydrationWarning
      // On a phone the chain and the navigation stay at the bottom, and what gets the focus is scrolled above them.
      className={`${GeistSans.variable} ${GeistMono.variable} upright:scroll-pb-30 flat:scroll-pb-12`}
    >
      <head>
        {/* Browsers hide a nonce from scripts, so it differs from the server's markup. */}
        {/* biome-ignore lint/security/noDangerouslySetInnerHtml: a constant of ours, and it must run before all others */}
        <script nonce={nonce} suppressHydrationWarning dangerouslySetInnerHTML={{ __html: FIRST_SCRIPT }} />
      </head>
      {/* text-pretty: no paragraph ends with a single short word. */}
      <body className="text-pretty font-sans antialiased">
        {/* biome-ignore lint/security/noDangerouslySetInnerHtml: a constant of ours */}
        <script nonce={nonce} suppressHydrationWarning dangerouslySetInnerHTML={{ __html: CHECKS }} />
        <Providers nonce={nonce}>
          <NextRoutes>{children}</NextRoutes>
        </Providers>
      </body>
    </html>
  );
}
