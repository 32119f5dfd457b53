/** The page for a link whose network id was cut or changed, shown before this tab joins. */
import { Mark } from "@/components/theme/mark";
import { Button } from "@/components/ui/button";

export interface DamagedLinkProps {
  /** What is wrong with the id. */
  readonly error: string;
  readonly onGoOn: () => void;
}

export const DamagedLink = ({ error, onGoOn }: DamagedLinkProps) => (
  <main className="mx-auto flex min-h-dvh max-w-lg flex-col justify-center gap-4 px-6 py-16">
    <Mark />
    <h1 className="text-balance font-semibold text-2xl tracking-tight">This link is damaged</h1>
    <p className="text-lg text-muted">
      The part after <code className="font-mono text-base">#</code> identifies the table, so that the server cannot
      substitute another one. Copy the full link again, or ask the sender for it.
    </p>
    <p className="break-words font-mono text-faint text-sm">{error}</p>
    <div className="mt-1">
      <Button onClick={onGoOn}>Continue without it</Button>
    </div>
  </main>
);
