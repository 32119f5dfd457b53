"use client";
/** Which columns of a grid are shown, and which stay in sight while it is scrolled sideways. */
import { Columns3, Pin } from "lucide-react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Popover } from "@/components/ui/popover";
import { toggleColumn, togglePin, useColumnChoice } from "@/lib/page/state/display/columnChoice";

export interface ColumnsMenuProps {
  /** The name under which the choice is kept. */
  readonly grid: string;
  readonly columns: readonly ColumnName[];
  /** False for a list that fits its place, where nothing scrolls out of sight. */
  readonly canPin?: boolean;
  readonly className?: string;
}

export interface ColumnName {
  readonly id: string;
  readonly name: string;
  /** Names the row, which would say nothing without it. */
  readonly isName?: boolean;
}

export function ColumnsMenu({ grid, columns, canPin = true, className }: ColumnsMenuProps) {
  const { hidden, pinned } = useColumnChoice(grid);
  return (
    <Popover
      label="Columns"
      className={canPin ? "w-72" : "w-56"}
      trigger={
        <Button size="sm" variant="ghost" className={className}>
          <Columns3 /> Columns
        </Button>
      }
    >
      <ul className="flex max-h-[60vh] flex-col overflow-y-auto">
        {columns.map(({ id, name, isName = false }) => (
          <li key={id} className="flex h-9 pointer-coarse:h-11 items-center justify-between gap-2">
            <label className="flex h-full min-w-0 flex-1 items-center gap-2">
              <input
                type="checkbox"
                checked={isName || !hidden.includes(id)}
                disabled={isName}
                onChange={() => toggleColumn(grid, id)}
                className="size-4 accent-ink"
              />
              {name}
            </label>
            {canPin && (
              <Button
                size="icon"
                variant="ghost"
                aria-label={`Pin “${name}”`}
                aria-pressed={pinned.includes(id)}
                onClick={() => togglePin(grid, id)}
              >
                <Pin className={cn(pinned.includes(id) && "fill-current text-ink")} />
              </Button>
            )}
          </li>
        ))}
      </ul>
    </Popover>
  );
}
