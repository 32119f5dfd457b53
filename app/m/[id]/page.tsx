/** A shared moment. Its key is in the part of the address that the server does not see, so the browser opens it. */
import type { Metadata } from "next";
import { originsHere } from "@/app/origins";
import { OriginsProvider } from "@/components/navigation/origins";
import { SharedMoment } from "@/components/replay/sharedMoment";
import { sandboxExtension } from "@/extras/sandbox/page/extension";
import { simulatorExtension } from "@/extras/simulator/page/extension";
import { decoded, momentIdIn } from "@/lib/base/pasted";

export const metadata: Metadata = { title: "A shared moment from Roundtable" };

export default async function MomentPage({ params }: PageProps<"/m/[id]">) {
  const id = decoded((await params).id);
  return (
    <OriginsProvider value={await originsHere()}>
      <SharedMoment extensions={[simulatorExtension, sandboxExtension]} id={momentIdIn(id) ?? id} />
    </OriginsProvider>
  );
}
