/** Opens trace files, in the browser only. */
import type { Metadata } from "next";
import { originsHere } from "@/app/origins";
import { Replay } from "@/components/replay/replay";
import { OriginsProvider } from "@/components/shell/origins";
import { NeedsScripts } from "@/components/ui/needsScripts";

export const metadata: Metadata = { title: "Replay" };

export default async function ReplayPage() {
  return (
    <OriginsProvider value={await originsHere()}>
      <NeedsScripts>
        <Replay />
      </NeedsScripts>
    </OriginsProvider>
  );
}
