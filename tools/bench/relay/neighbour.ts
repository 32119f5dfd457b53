/** Measures a table's signaling and relayed packets, while the server is quiet and while another room floods the relay. */
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { programArgs } from "@/lib/cli/tools";
import { percentile } from "@/tools/bench/statistics";
import { createTable } from "@/tools/harness/tables";
import { joinRelay } from "./member";
import type { NeighbourFigures } from "./results";
import type { RelayServer } from "./server";

/** The size of the flood's packets. Small ones cost the most CPU time per byte. */
const FLOODS = { quiet: 0, small: 64, large: 16 * 1024 };
/** The phases alternate, so that a change of the machine's speed affects all of them. */
const ROUNDS = 3;
/** For the compiler. A flood has no warm-up, so its first burst is measured too. */
const WARM_UP_MS = 2_000;
const VOTE_BYTES = 180;
/** Keeps the requests below the rate limit of an address. */
const APART_MS = 10;

export async function measureNeighbour(server: RelayServer, seconds: number): Promise<NeighbourFigures> {
  const { origin, workspace } = server;
  // Real senders do not share the server's CPUs. With `nice`, the kernel would still let the flood finish its time slice.
  const idle = ["--idle", "0", process.execPath, ...programArgs("tools/bench/relay/flood.program.ts"), origin];
  const flood = workspace.start("chrt", idle, { ipc: true });
  await flood.line(/^ready/m);
  const room = await createTable(origin, { seats: 4 });
  const [ada, ben] = [await joinRelay(origin, room, "198.51.100.1"), await joinRelay(origin, room, "198.51.100.2")];
  function relay(): Promise<unknown> {
    ada.socket.send(ben.packet(VOTE_BYTES));
    return once(ben.socket, "message");
  }
  const phases = Object.entries(FLOODS).map(([name, size]) => ({ name, size, ...noSamples() }));
  async function sample(into: ReturnType<typeof noSamples>, forMs: number): Promise<void> {
    const before = await server.look();
    while (performance.now() < before.atMs + forMs) {
      into.signalMs.push(await timed(ada.signal));
      into.packetMs.push(await timed(relay));
    }
    const after = await server.look();
    for (const key of ["packets", "bytes", "processorMs", "atMs"] as const) into[key] += after[key] - before[key];
  }
  try {
    await sample(noSamples(), WARM_UP_MS);
    for (let round = 0; round < ROUNDS; round++)
      for (const phase of phases) {
        await flood.ask(phase.size);
        await sample(phase, (1_000 * seconds) / ROUNDS);
        await flood.ask(0);
      }
  } finally {
    for (const { socket } of [ada, ben]) socket.terminate();
    await flood.end();
  }
  const figures = phases.map(({ name, signalMs, packetMs, packets, bytes, processorMs, atMs }) => [
    name,
    {
      signalP99Ms: p99(signalMs),
      packetP99Ms: p99(packetMs),
      packetsPerSecond: Math.round((1_000 * packets) / atMs),
      kbPerSecond: Math.round(bytes / atMs),
      cores: Number((processorMs / atMs).toFixed(3)),
    },
  ]);
  return Object.fromEntries(figures);
}

const noSamples = () => ({
  signalMs: [] as number[],
  packetMs: [] as number[],
  packets: 0,
  bytes: 0,
  processorMs: 0,
  atMs: 0,
});

async function timed(run: () => Promise<unknown>): Promise<number> {
  await pause(APART_MS / 2);
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
}

/** To a hundredth of a millisecond, because a packet takes less than one. */
function p99(samplesMs: readonly number[]): number {
  const hundredths = samplesMs.map((ms) => Math.round(100 * ms));
  return (percentile(hundredths, 99) ?? Number.NaN) / 100;
}
