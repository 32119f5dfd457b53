/** The draw of a round, explained with its numbers. */
import { type Draw, drawSentences } from "@/lib/trace/selectors/drawText";
import type { TableView } from "@/lib/trace/trace";

export interface DrawTextProps {
  readonly table: TableView;
  readonly draw: Draw;
}

export const DrawText = ({ table, draw }: DrawTextProps) => (
  <ol className="flex max-w-prose list-decimal flex-col gap-1 pl-5 text-sm marker:text-muted">
    {drawSentences(table, draw).map((sentence) => (
      <li key={sentence}>{sentence}</li>
    ))}
  </ol>
);
