/** The sandbox: a simulated table on a virtual clock, in this page only. */
import type { Metadata } from "next";
import { originsHere } from "@/app/origins";
import { OriginsProvider } from "@/components/navigation/origins";
import { SandboxPage } from "@/extras/sandbox/ui/sandboxPage";

export const metadata: Metadata = { title: "Sandbox" };

export default async function Page() {
  return (
    <OriginsProvider value={await originsHere()}>
      <noscript>
        <p className="p-4 text-center">The sandbox needs JavaScript, which this browser or frame blocks.</p>
      </noscript>
      <SandboxPage />
    </OriginsProvider>
  );
}
