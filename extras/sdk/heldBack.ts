/**
 * Detects a tunnel that passes a response on only when it has ended. Silence alone does not show that, because the stream
 * of a table without new blocks is silent until its first ping.
 */
import { type BlocksDeps, readHeaders } from "./blocks";
import { pause } from "./retry";

export interface StreamProbe {
  /** For the stream's request. Aborts when the watch ends, or when the stream proves to be held back. */
  readonly signal: AbortSignal;
  isHeldBack(): boolean;
  /** Call when bytes of the stream have arrived. */
  stop(): void;
  /** Call when the stream has ended. */
  close(): void;
}

const PROBE_MS = 3_000;
/** The gateway's first ping is due after five probes. */
const PROBES_MAX = 6;

/** While the stream is silent, asks whether block `from`, which would be its first event, is final. */
export function probeStream(deps: BlocksDeps, from: number, watch: AbortSignal): StreamProbe {
  const [stream, probing] = [new AbortController(), new AbortController()];
  let isHeldBack = false;
  const close = (): void => {
    watch.removeEventListener("abort", close);
    probing.abort();
    stream.abort();
  };
  watch.addEventListener("abort", close);
  if (watch.aborted) close();

  async function probe(signal: AbortSignal): Promise<void> {
    for (let probes = 1; !isHeldBack; probes++) {
      await pause(PROBE_MS, signal);
      if (signal.aborted) return;
      const headers = await readHeaders({ ...deps, transport: deps.transport.once(signal) }, { from, count: 1 });
      if (signal.aborted) return;
      isHeldBack = headers.length > 0 || probes === PROBES_MAX;
    }
    close();
  }

  // If ordinary requests fail too, the stream's own timeout reports that.
  probe(probing.signal).catch(() => undefined);
  return { signal: stream.signal, isHeldBack: () => isHeldBack, stop: () => probing.abort(), close };
}
