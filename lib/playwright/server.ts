/** The server of a worker's tables: one that the worker starts when it needs it, or the one of `roundtableServer`. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Command, startCommand } from "@/extras/devnet/command";
import { requestMark } from "@/extras/gateway/archive/markRequests";
import type { NetworkId } from "@/lib/protocol/chain/ids";

export interface Server {
  /** Starts the server if necessary, and resolves to its origin. */
  url(): Promise<string>;
  /** Has the gateway stop the table's observer and Ethereum chain, and erase its data. Another's server keeps the table. */
  deleteTable(room: string, networkId: string): void;
}

const GATEWAY_DATA = "gateway";

export async function withServer(given: string | undefined, use: (server: Server) => Promise<void>): Promise<void> {
  if (given !== undefined) return use({ url: async () => originOf(given), deleteTable: () => undefined });
  let started: Command | undefined;
  await use({
    async url() {
      started ??= startCommand("start", [], /^ {2}http:/, { GATEWAY_DATA });
      return (await started.ready).trim();
    },
    deleteTable(room, networkId) {
      if (started === undefined) return;
      const folder = join(started.folder, GATEWAY_DATA);
      mkdirSync(folder, { recursive: true });
      requestMark(folder, { type: "delete", room, networkId: networkId as NetworkId });
    },
  });
  await started?.stop();
}

function originOf(server: string): string {
  if (URL.canParse(server) && /^https?:/.test(server)) return new URL(server).origin;
  throw new TypeError(`The option roundtableServer is "${server}", but must be a URL such as http://localhost:3000.`);
}
