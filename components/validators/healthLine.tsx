/** The health of the table in one sentence, and how much of it depends on this browser. */
import { cn } from "@/components/ui/cn";
import { describeBrowser, describeSpare, type Health } from "@/components/validators/selectors/roster";
import { describeVoting } from "@/lib/page/selectors/quorum";

export interface HealthLineProps {
  readonly health: Health;
  readonly hasServer: boolean;
}

export function HealthLine({ health, hasServer }: HealthLineProps) {
  const { n, spare, bound, uncounted } = health;
  const isExact = bound === null && uncounted === undefined;
  const browser = describeBrowser(health);
  return (
    <div className="px-4 pt-4 pb-2 tile:pt-1.5 tile:pb-0">
      <h2 className="text-xl first-letter:uppercase tile:text-base">
        {`${describeVoting(health)} · `}
        <b
          className={cn(
            "font-semibold",
            isExact && spare < 0 ? "text-fail" : isExact && spare === 0 && n > 1 ? "text-warn" : "",
          )}
        >
          {describeSpare(health)}
        </b>
      </h2>
      <p className="mt-1 text-muted text-sm tile:mt-0 tile:text-xs">
        {browser}
        {!hasServer && " The server is unreachable, so the state of seats without a link to this tab is unknown."}
      </p>
    </div>
  );
}
