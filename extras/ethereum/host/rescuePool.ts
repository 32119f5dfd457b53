/** Reads the pool out of a database that is about to be replaced. The table's blocks yield everything else again. */
import type { Hex } from "ox/Hex";
import { NUMBER, REPLACEABLE } from "@/extras/ethereum/chain/records";
import type { Change } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { changesOf, entriesInRow, isCompanion } from "@/extras/ethereum/rpc/poolRows";
import type { Bytes } from "@/lib/base/bytes";
import { type SqlDatabase, salvage } from "./sqlStorage";

/**
 * @param open opens the database, which may be damaged
 * @returns the changes that give a new storage the pending transactions that are still readable
 */
export function rescuePool(open: () => SqlDatabase & { close(): void }, engine: Engine): readonly Change[] {
  const rows: (readonly [Bytes, Bytes])[] = [];
  const replaceable = new Set<Hex>();
  attempt(() => {
    const database = open();
    attempt(() => {
      for (const [key, value] of salvage(database, "pending"))
        if (isCompanion(key)) for (const hash of REPLACEABLE.decode(value)) replaceable.add(hash);
        else rows.push([key, value]);
    });
    database.close();
  });
  const changes: Change[] = [];
  for (const [index, row] of rows.entries())
    attempt(() => {
      const whole = entriesInRow(...row, replaceable).filter(({ raw, hash, from }) => {
        const signed = engine.recover(raw);
        return signed?.hash === hash && signed.from === from;
      });
      changes.push(...changesOf({ key: NUMBER.encode(index + 1), entries: new Set(whole) }));
    });
  return changes;
}

function attempt(read: () => void): void {
  try {
    read();
  } catch {
    // This part of the database is lost. The host has already reported the damage.
  }
}
