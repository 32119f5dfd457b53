/** The relay's limits. Any client can create a room, so the relay must not become a free pipe or starve other tables. */
import { forStrangers } from "@/lib/server/http/strangers";

const KIB = 1024;
const MIB = 1024 * KIB;

const HOUR_BYTES = 4096 * MIB;

export const RELAY_LIMITS = {
  /** Each can have 25 KiB on their way to the operating system, which count towards the total below. */
  socketsMax: 2_048,
  /** Enough for two full rooms behind one address. */
  socketsPerAddressMax: forStrangers(256),
  /** From one sender to one receiver. Two links with full windows of small packets stay below this. */
  queueBytesMax: 512 * KIB,
  receiverBytesMax: 4 * MIB,
  totalBytesMax: 64 * MIB,
  /** What a packet costs in the two buckets below, beside its size. So they limit both bytes and packets. */
  packetCost: KIB,
  /** A burst is forwarded at full speed, and delays other rooms. This one has room for one vote from each of 30 seats to each. */
  room: { burst: MIB, perSecond: 4 * MIB },
  server: { burst: 24 * MIB, perSecond: 24 * MIB },
  /** The bytes that an address may send. */
  address: { burst: HOUR_BYTES, perSecond: HOUR_BYTES / 3_600, keysMax: 10_000 },
  /**
   * In the last quarter of an address's budget, each of its sockets is slowed to this rate. A few sockets that flood then
   * cannot use up the budget of a class that shares their address.
   */
  sparingBytesPerSecond: 64 * KIB,
  /** Milliseconds that a sender waits for full queues. Any longer, and a slow receiver could block the sender's other links. */
  patience: { burst: 2_000, perSecond: 20 },
  /** Below the idle timeouts of proxies, which start at 30 s. */
  pingMs: 20_000,
};

export type RelayLimits = typeof RELAY_LIMITS;
