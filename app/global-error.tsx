"use client";
/**
 * Shown for an error in the layout of all pages. Next's default page for it has inline styles, which the content
 * security policy forbids.
 */

import { keptTheme } from "@/components/theme/keptTheme";
import { Broken } from "@/components/ui/errorBoundary";
import { GeistMono, GeistSans } from "./fonts";
import "./globals.css";

export default function GlobalError({ error }: { readonly error: Error }) {
  return (
    <html
      lang="en"
      translate="no"
      data-theme={keptTheme()}
      className={`${GeistSans.variable} ${GeistMono.variable}`}
      suppressHydrationWarning
    >
      <body className="text-pretty font-sans antialiased">
        <Broken
          title="This page has an error"
          text="Part of this page failed to load or crashed, so nothing is running here. Validators store every vote before they send it."
          error={error}
          retry={["Load the page again", () => window.location.reload()]}
        />
      </body>
    </html>
  );
}
