import { expect, test } from "vitest";
import { gapsAroundMissedTurns, withAbsences } from "@/components/rounds/selectors/gridGaps";
import { gridRows } from "@/components/rounds/selectors/gridRows";
import { advance, createSandbox } from "@/extras/sandbox/table";
import { present } from "@/lib/base/assert";
import { gridColumns } from "@/lib/page/selectors/roundsGrid";
import { SETTINGS } from "@/lib/validator/port/sandbox";

const ROUNDS = 30;

test.each([4, 16])(
  "the UI's vote grid shows no attestation or finality vote as missing in 30 rounds of %i healthy validators",
  (seats) => {
    const sandbox = createSandbox({ ...SETTINGS, seats });
    const cells = new Map<number, readonly string[]>();
    while (cells.size < ROUNDS) {
      advance(sandbox, sandbox.world.nowMs + 500);
      const view = present(sandbox.views[0], "the view of seat 0");
      const rows = gridRows(view, view, { members: [], online: null }, []);
      const column = gridColumns(view, 2).find(({ outcome }) => outcome === "final");
      if (column === undefined) continue;
      const marks = withAbsences(column, rows, gapsAroundMissedTurns(view)).cells;
      cells.set(column.height, marks.map(String));
    }
    const unexplained = [...cells.values()]
      .flat()
      .filter((it) => !/(attest|spareAttest),(finality|spareFinality)$/.test(it));
    expect(unexplained).toEqual([]);
  },
);
