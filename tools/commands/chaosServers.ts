/**
 * `npm run chaos -- servers`: repeatedly kills web servers and their shared Postgres database, while clients create, join
 * and leave tables and send signaling messages. Fails if anything that a server acknowledged is lost.
 */

import { POSTGRES_FOLDER } from "@/extras/postgres/testing/postgres";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";
import { startFleet } from "@/tools/servers/fleet";
import { playRounds, type Tally } from "@/tools/servers/rounds";

const OPTIONS = {
  rounds: {
    type: "integer",
    what: "number of rounds; each round kills a server, the database or both",
    min: 1,
    max: 100_000,
    default: 100,
  },
  outage: {
    type: "integer",
    what: "how long Postgres stays down after it is killed, in seconds",
    min: 0,
    max: 600,
    default: 2,
  },
} as const satisfies Record<string, OptionSpec>;

/** The last line of the output. */
export interface ServersJson extends Tally {
  readonly lost: readonly string[];
}

process.exitCode = await runWith("chaos servers", OPTIONS, chaosServers);

async function chaosServers({ rounds, outage }: Options<typeof OPTIONS>): Promise<number> {
  if (POSTGRES_FOLDER === undefined) {
    console.error("This command requires Postgres. On Debian, install the package postgresql.");
    return EXIT_UNAVAILABLE;
  }
  const tally: Tally = { rounds: 0, tables: 0, members: 0, envelopes: 0, slowestMs: 0 };
  const fleet = await startFleet(2);
  try {
    const lost = await playRounds(fleet, { rounds, outageMs: outage * 1_000, say: console.log }, tally);
    for (const line of lost) console.error(`Lost: ${line}`);
    console.log(JSON.stringify({ ...tally, lost } satisfies ServersJson));
    return lost.length === 0 ? 0 : 1;
  } finally {
    await fleet.end();
  }
}
