/** Receives notifications of other servers' changes (LISTEN), and reconnects whenever the connection is lost. */
import { setTimeout as sleep } from "node:timers/promises";
import type { HostConfig } from "@/extras/postgres/client/authentication";
import { type Connection, connect } from "@/extras/postgres/client/dial";
import type { RoomCode } from "@/lib/network/signaling/fields";
import type { StreamKey } from "@/lib/server/rooms/entry";
import type { Place } from "./roomLog";

export interface NewInput extends Place {
  /** Set if the input is a session joining: the key of its stream. */
  readonly stream: StreamKey | undefined;
}

export interface NewsDeps {
  /** The configuration of the current host; undefined while there is none. */
  config(): HostConfig | undefined;
  /** The notification handlers, by channel name. */
  readonly channels: Readonly<Record<string, (payload: string) => void>>;
  /** Called after each connect, because notifications sent while disconnected are lost. */
  missed(): void;
  readonly retryMs: number;
}

export interface News {
  /** Replaces the connection, which may be silent or lead to a former host. */
  reconnect(): void;
  close(): void;
}

/**
 * No queries run on this connection. Behind a pooler in transaction mode it therefore receives no notifications at all,
 * which the server detects, instead of a random subset of them.
 */
export function hearNews({ config, channels, missed, retryMs }: NewsDeps): News {
  let connection: Connection | undefined;
  let isOver = false;

  async function listen(to: HostConfig): Promise<void> {
    connection = await connect(to);
    if (isOver) return;
    const { client } = connection;
    const lost = new Promise((resolve) => client.on("error", resolve).on("end", () => resolve(undefined)));
    client.on("notification", ({ channel, payload = "" }) => channels[channel]?.(payload));
    await client.query(
      Object.keys(channels)
        .map((name) => `listen ${name}`)
        .join("; "),
    );
    missed();
    await lost;
  }

  async function run(): Promise<void> {
    for (; !isOver; await sleep(retryMs, undefined, { ref: false })) {
      const to = config();
      // A failed attempt is retried, just like a lost connection.
      if (to !== undefined) await listen(to).catch(() => undefined);
      connection?.destroy();
    }
  }

  void run();
  return {
    reconnect: () => connection?.destroy(),
    close() {
      isOver = true;
      void connection?.client.end();
      connection?.destroy();
    },
  };
}

/** Reads a notification of new inputs. */
export const readNews = (payload: string): readonly NewInput[] =>
  payload.split(",").map((text) => {
    const [room = "", seq, stream] = text.split(" ");
    return { room: room as RoomCode, seq: Number(seq), stream: stream as StreamKey | undefined };
  });
