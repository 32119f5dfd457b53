"use client";
/**
 * A data grid whose columns can be sorted, hidden and kept in sight; the choice is kept in this browser. Rows keep their order
 * while somebody points at them.
 */
import {
  type Column,
  columnPinningFeature,
  columnVisibilityFeature,
  createColumnHelper,
  createSortedRowModel,
  type Header,
  rowSortingFeature,
  tableFeatures,
  useTable,
} from "@tanstack/react-table";
import { ChevronDown, ChevronsUpDown, ChevronUp } from "lucide-react";
import { type ReactNode, useLayoutEffect, useMemo, useRef, useState } from "react";
import { cn } from "@/components/ui/cn";
import { RowTh, Table, Td, Th } from "@/components/ui/table";
import { useColumnChoice } from "@/lib/page/state/display/columnChoice";
import { type ColumnName, ColumnsMenu } from "./columnsMenu";

export interface DataColumn<Row> extends ColumnName {
  readonly cell: (row: Row) => ReactNode;
  /** What the column is sorted by; left out where there is nothing to sort. */
  readonly sort?: (row: Row) => string | number;
  readonly className?: string;
}

export interface DataGridProps<Row> {
  /** The name under which the choice of columns is kept. */
  readonly name: string;
  readonly caption: string;
  /** The same array in each rendering. */
  readonly columns: readonly DataColumn<Row>[];
  readonly rows: readonly Row[];
  readonly idOf: (row: Row) => string;
  readonly selected?: string | null;
}

export function DataGrid<Row extends object>(props: DataGridProps<Row>) {
  const { name, caption, columns, rows, idOf, selected = null } = props;
  const [isPointed, point] = useState(false);
  const { hidden, pinned } = useColumnChoice(name);
  const table = useTable({
    features,
    columns: useMemo(() => defined(columns), [columns]),
    data: rows as Row[],
    getRowId: idOf,
    state: {
      columnVisibility: Object.fromEntries(
        columns.map(({ id, isName }) => [id, isName === true || !hidden.includes(id)]),
      ),
      columnPinning: { start: [...pinned], end: [] },
    },
  });
  const box = usePins();
  const sorted = useHeldOrder(table.getRowModel().rows, isPointed, table.state.sorting);
  const about = new Map(columns.map((column) => [column.id, column]));
  return (
    <div ref={box} onPointerMove={() => point(true)} onPointerLeave={() => point(false)}>
      <div className="flex justify-end">
        <ColumnsMenu grid={name} columns={columns} />
      </div>
      <Table caption={caption}>
        <thead>
          {table.getHeaderGroups().map((group) => (
            <tr key={group.id}>
              {group.headers.map((header) => (
                <SortHeader key={header.id} header={header}>
                  {about.get(header.column.id)?.name}
                </SortHeader>
              ))}
            </tr>
          ))}
        </thead>
        <tbody>
          {sorted.map((row) => (
            <tr key={row.id} className={cn(row.id === selected && "bg-chosen")}>
              {row.getVisibleCells().map(({ id, column }) => {
                const { cell, isName, className } = about.get(column.id) as DataColumn<Row>;
                const Element = isName === true ? RowTh : Td;
                return (
                  <Element key={id} {...pinOf(column, className)}>
                    {cell(row.original)}
                  </Element>
                );
              })}
            </tr>
          ))}
        </tbody>
      </Table>
    </div>
  );
}

const features = tableFeatures({
  columnPinningFeature,
  columnVisibilityFeature,
  rowSortingFeature,
  sortedRowModel: createSortedRowModel(),
});

function defined<Row extends object>(columns: readonly DataColumn<Row>[]) {
  const helper = createColumnHelper<typeof features, Row>();
  return columns.map(({ id, sort }) =>
    sort === undefined
      ? helper.display({ id })
      : helper.accessor((row: Row): unknown => sort(row), {
          id,
          sortFn: (a, b) => inOrder(sort(a.original), sort(b.original)),
        }),
  );
}

const inOrder = (a: string | number, b: string | number): number =>
  typeof a === "number" && typeof b === "number"
    ? Math.sign(a - b) || 0
    : `${a}`.localeCompare(`${b}`, undefined, { numeric: true });

/** A pinned cell stays where the pinned columns before it end. */
const pinOf = <Row extends object>(column: Column<typeof features, Row, unknown>, className?: string) =>
  column.getIsPinned() === false
    ? { className }
    : {
        "data-pin": column.id,
        className: cn("sticky z-10 bg-page", className),
        style: { left: `var(--pin-${column.id}, 0px)` },
      };

/** Measures the pinned columns after each rendering, because their widths follow their content. */
function usePins() {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    let left = 0;
    for (const head of box.current?.querySelectorAll<HTMLElement>("th[data-pin][scope=col]") ?? []) {
      box.current?.style.setProperty(`--pin-${head.dataset.pin}`, `${left}px`);
      left += head.offsetWidth;
    }
  });
  return box;
}

/** Keeps the order of rows while somebody points at them, unless the sorting is changed. */
function useHeldOrder<R extends { readonly id: string }>(
  rows: readonly R[],
  isHeld: boolean,
  sorting: unknown,
): readonly R[] {
  const held = useRef<{ readonly ids: readonly string[]; readonly sorting: unknown }>({ ids: [], sorting });
  if (!isHeld || held.current.sorting !== sorting || held.current.ids.length !== rows.length)
    held.current = { ids: rows.map(({ id }) => id), sorting };
  return held.current.ids.flatMap((id) => rows.find((row) => row.id === id) ?? []);
}

interface SortHeaderProps<Row extends object> {
  readonly header: Header<typeof features, Row>;
  readonly children: ReactNode;
}

const ARIA = { asc: "ascending", desc: "descending" } as const;

function SortHeader<Row extends object>({ header: { column }, children }: SortHeaderProps<Row>) {
  const sorted = column.getIsSorted();
  const pin = pinOf(column);
  if (!column.getCanSort()) return <Th {...pin}>{children}</Th>;
  const Icon = sorted === "asc" ? ChevronUp : sorted === "desc" ? ChevronDown : ChevronsUpDown;
  return (
    <Th aria-sort={sorted === false ? "none" : ARIA[sorted]} {...pin}>
      <button
        type="button"
        data-repeats
        onClick={column.getToggleSortingHandler()}
        className="touchable flex h-8 items-center gap-1 hover:text-ink"
      >
        {children}
        <Icon aria-hidden className={cn("size-3", sorted === false && "opacity-40 max-sm:hidden")} />
      </button>
    </Th>
  );
}
