/** What the relay counts, for `/api/health`. */

const RELAY_METRICS = {
  sockets: ["roundtable_relay_sockets", "gauge", "Open sockets"],
  queuedBytes: ["roundtable_relay_queued_bytes", "gauge", "Memory of the packets that wait in any of the queues"],
  bytes: ["roundtable_relay_bytes_total", "counter", "Bytes forwarded, without the headers of WebSocket and TCP"],
  packets: ["roundtable_relay_packets_total", "counter", "Packets forwarded"],
  unrouted: ["roundtable_relay_unrouted_total", "counter", "Packets whose receiver had no socket at this server"],
  dropped: ["roundtable_relay_dropped_total", "counter", "Packets discarded because a queue stayed full"],
  slowed: ["roundtable_relay_slowed_total", "counter", "Times that the server stopped reading a sender for a while"],
  refusals: ["roundtable_relay_refusals_total", "counter", "Handshakes refused and sockets closed, by `reason`"],
} as const;

export type RelayCounts = Record<Exclude<keyof typeof RELAY_METRICS, "refusals">, number> & {
  /** By the code of the problem, by the name of the closing (relay.ts), or `no-upgrade`. */
  readonly refusals: Record<string, number>;
};

export const noCounts = (): RelayCounts => ({
  sockets: 0,
  queuedBytes: 0,
  bytes: 0,
  packets: 0,
  unrouted: 0,
  dropped: 0,
  slowed: 0,
  refusals: {},
});

/** The counts in the text format of Prometheus. */
export const relayMetrics = (counts: RelayCounts): string =>
  Object.entries(RELAY_METRICS)
    .flatMap(([key, [name, type, help]]) => {
      const value = counts[key as keyof RelayCounts];
      const samples =
        typeof value === "number"
          ? [`${name} ${value}\n`]
          : Object.entries(value).map(([reason, count]) => `${name}{reason="${reason}"} ${count}\n`);
      return [`# HELP ${name} ${help}\n`, `# TYPE ${name} ${type}\n`, ...samples];
    })
    .join("");
