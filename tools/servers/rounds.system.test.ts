/**
 * Runs a few rounds of `npm run chaos -- servers`: real servers and a real Postgres are killed while clients send
 * messages.
 */
import { expect, test } from "vitest";
import { POSTGRES_FOLDER } from "@/extras/postgres/testing/postgres";
import { startFleet } from "./fleet";
import { playRounds, type Tally } from "./rounds";

const ROUNDS = 3;

test.skipIf(POSTGRES_FOLDER === undefined)(
  "no acknowledged data is lost when a server or the database is killed",
  { tags: "long", timeout: 300_000 },
  async () => {
    const tally: Tally = { rounds: 0, tables: 0, members: 0, envelopes: 0, slowestMs: 0 };
    const fleet = await startFleet(2, { fsync: "off" });
    try {
      expect(await playRounds(fleet, { rounds: ROUNDS, outageMs: 500, say: () => undefined }, tally)).toEqual([]);
    } finally {
      await fleet.end();
    }
    expect(tally).toMatchObject({ rounds: ROUNDS, tables: 2 * ROUNDS });
    expect(tally.envelopes).toBeGreaterThan(ROUNDS);
  },
);
