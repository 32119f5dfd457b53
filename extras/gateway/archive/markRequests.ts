/**
 * How a command has a running gateway mark a table as deleted or allowed in its SQLite archive (visit.ts). A request is an empty
 * file in the gateway's folder, and the gateway removes the file once it has made the change.
 */
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFileSync } from "@/lib/base/files/rename";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Inventory, NamedTable } from "./inventory";

export type MarkRequest =
  | ({ readonly type: "delete" } & NamedTable)
  | { readonly type: "allow"; readonly networkId: NetworkId };

const NAME = /^(?:allow|delete-(\w+))-([0-9a-f]{64})\.request$/;

export function requestMark(folder: string, request: MarkRequest) {
  const verb = request.type === "delete" ? `delete-${request.room}` : "allow";
  const path = join(folder, `${verb}-${request.networkId}.request`);
  writeFileSync(path, "");
  return { isOpen: () => existsSync(path), withdraw: () => removeFileSync(path) };
}

/** The gateway's side. */
export async function takeMarkRequests(folder: string, inventory: Inventory): Promise<void> {
  for (const name of readdirSync(folder)) {
    const [, room, id] = NAME.exec(name) ?? [];
    if (id === undefined) continue;
    const networkId = id as NetworkId;
    await makeMark(inventory, room === undefined ? { type: "allow", networkId } : { type: "delete", room, networkId });
    removeFileSync(join(folder, name));
  }
}

export const makeMark = (inventory: Inventory, request: MarkRequest): Promise<void> =>
  request.type === "delete" ? inventory.markDeleted(request) : inventory.unmarkDeleted(request.networkId);
