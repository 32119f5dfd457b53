"use client";
/** At a table by invitation: the joiners that the creator can admit, or what this joiner is waiting for. */
import { UserCheck } from "lucide-react";
import { Face } from "@/components/glyphs/face";
import { Button } from "@/components/ui/button";
import { errorToast } from "@/components/ui/toaster";
import type { Lobby } from "@/lib/page/state/joining/lobby";
import { starterOf } from "@/lib/page/state/joining/starter";
import { useTab, useTabState } from "@/lib/page/state/useTab";

export function Admission({ lobby }: { readonly lobby: Lobby }) {
  const { roomCode } = useTab();
  const starter = starterOf(roomCode);
  if (!lobby.isByInvitation) return null;
  if (starter !== null) return <Applicants lobby={lobby} starter={starter} />;
  if (lobby.ownApplication === null) return null;
  return (
    <section aria-label="Your fingerprint" className="flex flex-col gap-2 rounded-lg border border-line bg-raised p-4">
      <h2 className="font-medium text-sm">Your fingerprint</h2>
      <p className="select-all font-mono text-xl">{lobby.ownApplication.fingerprint}</p>
      <p className="text-muted text-sm">
        Tell the table's creator this fingerprint, in person or by a message. The creator sees it next to your name.
      </p>
    </section>
  );
}

function Applicants({ lobby, starter }: { readonly lobby: Lobby; readonly starter: string }) {
  const { session } = useTab();
  const isOnline = useTabState(({ online }) => online === true);
  const maySeat = isOnline && !lobby.isFounding && lobby.takenCount < lobby.seats.length;

  async function admit({ seatKey, name }: Lobby["applicants"][number]): Promise<void> {
    const admitted = await session.admit?.(starter, seatKey);
    if (admitted?.ok === false) errorToast(`${name} was not admitted: ${admitted.error.detail}.`);
  }

  return (
    <section aria-label="Waiting for a seat" className="flex flex-col gap-2">
      <h2 className="font-medium text-sm">Waiting for a seat</h2>
      <p className="text-muted text-sm">
        {lobby.applicants.length === 0
          ? "This table is by invitation. Joiners who open the link appear here, and you admit each to a seat."
          : "A joiner can choose any name. Before you admit one, ask for the fingerprint on their screen and compare it."}
      </p>
      <ul aria-live="polite" className="flex flex-col gap-2 empty:hidden">
        {lobby.applicants.map((applicant) => (
          <li
            key={applicant.seatKey}
            className="flex items-center gap-3 rounded-lg border border-line bg-raised px-3 py-2"
          >
            <Face signingKey={applicant.seatKey} head={null} className="w-6 shrink-0" />
            <span className="flex min-w-0 flex-1 flex-col">
              <span className="truncate font-medium">{applicant.name}</span>
              <span className="font-mono text-muted text-xs">{applicant.fingerprint}</span>
            </span>
            <Button
              aria-label={`Admit ${applicant.name}, ${applicant.fingerprint}`}
              disabled={!maySeat}
              onClick={() => void admit(applicant)}
            >
              <UserCheck /> Admit
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
}
