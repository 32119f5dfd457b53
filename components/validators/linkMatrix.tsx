/** The links between validators. A tab knows only its own links; those between other seats are displayed as unknown. */
import { Section } from "@/components/inspect/rows";
import { cn } from "@/components/ui/cn";
import { Table, Td, Th } from "@/components/ui/table";
import type { SeatRow } from "@/components/validators/selectors/roster";
import { countOf } from "@/lib/base/format";
import { formatList } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export interface LinkMatrixProps {
  readonly view: View;
  readonly rows: readonly SeatRow[];
}

export function LinkMatrix({ view, rows }: LinkMatrixProps) {
  const known = rows.filter(({ seat, summary }) => seat !== view.seat && summary.link !== "unknown").length;
  const forwarded = rows.filter(({ summary }) => summary.isThroughServer).map(({ name }) => name);
  return (
    <div className="p-4">
      <Section title="Links between the validators">
        <Table caption="Links between the validators">
          <thead>
            <tr>
              <Th>
                <span className="sr-only">Seat</span>
              </Th>
              {rows.map(({ seat, name }) => (
                <Th key={seat} className="text-center">
                  <span title={name} className="font-mono">
                    {seat}
                  </span>
                </Th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.seat}>
                <th scope="row" className="h-9 whitespace-nowrap px-2 text-left font-medium text-sm">
                  <span className="mr-2 font-mono text-faint">{row.seat}</span>
                  {row.name}
                </th>
                {rows.map((column) => (
                  <LinkCell key={column.seat} self={view.seat} a={row} b={column} />
                ))}
              </tr>
            ))}
          </tbody>
        </Table>
        <p className="mt-3 max-w-prose text-muted text-sm">
          {view.seat === null
            ? "This tab is an observer and cannot see the links between validators."
            : `This tab is seat ${view.seat}, and ${countOf(known, "link is", "links are")} known. ? marks links that this tab cannot see.`}
          {forwarded.length > 0 && ` This tab reaches ${formatList(forwarded)} through the server.`}
        </p>
      </Section>
    </div>
  );
}

const LINKS = {
  linked: ["●", "text-final", "linked"],
  linking: ["○", "text-muted", "connecting"],
  suspect: ["◐", "text-warn", "not responding"],
  reported: ["✕", "text-fail", "no link"],
  present: ["○", "text-muted", "present"],
  away: ["○", "text-faint", "offline"],
  unknown: ["?", "text-faint", "unknown"],
  self: ["", "", ""],
} as const;

interface LinkCellProps {
  readonly self: number | null;
  readonly a: SeatRow;
  readonly b: SeatRow;
}

function LinkCell({ self, a, b }: LinkCellProps) {
  if (a.seat === b.seat) return <Td className="bg-ink/6 text-center" aria-label="itself" />;
  const other = a.seat === self ? b : b.seat === self ? a : null;
  const [sign, color, word] = LINKS[other === null ? "unknown" : other.summary.link];
  const rttMs = other?.rttMs ?? null;
  return (
    <Td className="text-center">
      <span role="img" aria-label={`seats ${a.seat} and ${b.seat}: ${word}`} className={cn("font-mono", color)}>
        {sign}
      </span>
      {rttMs !== null && <span className="ml-1 font-mono text-muted text-xs">{`${rttMs.toFixed(0)} ms`}</span>}
    </Td>
  );
}
