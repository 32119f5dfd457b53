import { expect, test, vi } from "vitest";
import { htmlOf } from "@/components/shell/testPage";
import type { ColumnChoice } from "@/lib/page/state/display/columnChoice";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { type DataColumn, DataGrid } from "./dataGrid";

// A server renders what a store began with, so the choice is given here.
let choice: ColumnChoice = { hidden: [], pinned: [] };
vi.mock("@/lib/page/state/display/columnChoice", async (original) => ({
  ...(await original<object>()),
  useColumnChoice: () => choice,
}));

interface Fruit {
  readonly name: string;
  readonly price: number;
}

const COLUMNS: readonly DataColumn<Fruit>[] = [
  { id: "name", name: "Name", isName: true, sort: ({ name }) => name, cell: ({ name }) => name },
  { id: "price", name: "Price", sort: ({ price }) => price, cell: ({ price }) => `${price} ct` },
  { id: "note", name: "Note", cell: () => "–" },
];
const ROWS = [
  { name: "lime", price: 30 },
  { name: "lemon", price: 20 },
];

const drawn = () =>
  htmlOf(<DataGrid name="fruit" caption="Fruit" columns={COLUMNS} rows={ROWS} idOf={({ name }) => name} />, {
    view: BEFORE_ALL,
  });
const textsOf = (html: string, cell: "th" | "td") =>
  [...html.matchAll(new RegExp(`<${cell}[^>]*>(.*?)</${cell}>`, "g"))].map(([, inner = ""]) =>
    inner.replace(/<[^>]*>/g, ""),
  );

test("a data grid shows pinned columns first and omits hidden columns, but never hides the name column", () => {
  expect(textsOf(drawn(), "th")).toEqual(["Name", "Price", "Note", "lime", "lemon"]);
  // Without its name a row would say nothing.
  choice = { hidden: ["note", "name"], pinned: ["price"] };
  expect(textsOf(drawn(), "th")).toEqual(["Price", "Name", "lime", "lemon"]);
  expect(textsOf(drawn(), "td")).toEqual(["30 ct", "20 ct"]);
});
