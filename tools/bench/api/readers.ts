/**
 * Measures latency while many readers follow the event stream. The load process shares the CPUs with the table, so only
 * a sample of the readers parses and times the events. The other readers count the bytes and discard them.
 */
import { connect } from "node:net";
import { STREAMS_PER_ADDRESS_MAX } from "@/extras/gateway/server/limits";
import { httpSubmitter, readStream, STREAM_PATH } from "./clients";
import { type ApiFigures, createLedger } from "./ledger";
import { finish, type Rate, sendAtRate } from "./loads";
import { TX_BYTES } from "./paths";
import { type Endpoint, withTable } from "./table";

export interface ReadersFigures extends ApiFigures {
  /** Readers outside the sample that were disconnected, or that received fewer bytes than the payloads take. */
  readonly dropped: number;
}

const SAMPLE_SIZE = 10;
const CONNECTING_MAX = 50;
const CONNECT_MS = 60_000;

/** The positions of the timed readers in the order of connecting, evenly spread from the first to the last. */
export const sampleOf = (readers: number): ReadonlySet<number> =>
  new Set(Array.from({ length: SAMPLE_SIZE }, (_, i) => Math.round((i * (readers - 1)) / (SAMPLE_SIZE - 1))));

/** The gateway limits the streams of each address, so the readers use 127.0.0.1, 127.0.0.2 and so on. */
export const addressOf = (position: number): string => `127.0.0.${1 + Math.floor(position / STREAMS_PER_ADDRESS_MAX)}`;

export const measureReaders = (packageFolder: string, readers: number, rate: Rate): Promise<ReadersFigures> =>
  withTable(packageFolder, async ({ gateway }) => {
    const ledger = createLedger(TX_BYTES);
    const sample = sampleOf(readers);
    const discarding: Discarding[] = [];
    async function open(position: number): Promise<void> {
      if (sample.has(position)) await readStream(gateway, ledger.addReader(), addressOf(position));
      else discarding.push(await discardStream(gateway, addressOf(position)));
    }
    // The streams close when the gateway ends.
    for (let first = 0; first < readers; first += CONNECTING_MAX)
      await Promise.all(Array.from({ length: Math.min(CONNECTING_MAX, readers - first) }, (_, i) => open(first + i)));
    for (const reader of discarding) reader.bytes = 0;
    await sendAtRate(httpSubmitter(gateway, ledger), rate);
    const figures = await finish(ledger);
    const hexBytes = 2 * TX_BYTES * (figures.sent - figures.refused - figures.lost);
    return { ...figures, dropped: discarding.filter(({ isOpen, bytes }) => !isOpen || bytes < hexBytes).length };
  });

interface Discarding {
  bytes: number;
  isOpen: boolean;
}

/** All discarding readers read into this buffer, so reading allocates nothing. */
const SCRATCH = Buffer.alloc(64 * 1024);

/** Resolves when the gateway has accepted the stream. */
function discardStream({ url, headers }: Endpoint, localAddress: string): Promise<Discarding> {
  const { hostname, host, port, pathname } = new URL(url);
  const reader: Discarding = { bytes: 0, isOpen: false };
  return new Promise((resolve, reject) => {
    function callback(length: number): boolean {
      reader.bytes += length;
      if (reader.isOpen) return true;
      const response = SCRATCH.toString("latin1", 0, length);
      reader.isOpen = response.startsWith("HTTP/1.1 200");
      socket.setTimeout(0);
      if (reader.isOpen) resolve(reader);
      else socket.destroy(new Error(`The gateway refused a stream: ${response}`));
      return true;
    }
    const socket = connect({ host: hostname, port: Number(port), localAddress, onread: { buffer: SCRATCH, callback } });
    socket.setTimeout(CONNECT_MS, () => socket.destroy(new Error("The gateway did not respond to a stream request.")));
    socket.on("error", reject).on("close", () => {
      reader.isOpen = false;
      reject(new Error("The gateway closed a stream without a response."));
    });
    const lines = Object.entries({ ...headers, host }).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`GET ${pathname}${STREAM_PATH} HTTP/1.1\r\n${lines.join("")}\r\n`);
  });
}
