/** Opens trace files, in the browser only. */
import type { Metadata } from "next";
import { originsHere } from "@/app/origins";
import { OriginsProvider } from "@/components/navigation/origins";
import { Replay } from "@/components/replay/replay";
import { NeedsScripts } from "@/components/ui/needsScripts";
import { sandboxExtension } from "@/extras/sandbox/page/extension";
import { simulatorExtension } from "@/extras/simulator/page/extension";

export const metadata: Metadata = { title: "Replay" };

export default async function ReplayPage() {
  return (
    <OriginsProvider value={await originsHere()}>
      <NeedsScripts>
        <Replay extensions={[simulatorExtension, sandboxExtension]} />
      </NeedsScripts>
    </OriginsProvider>
  );
}
