/** `roundtable-sdk`: reads a table of Roundtable and writes into it, and returns only what it has verified. */
import type { Client, ClientOptions, Receipt } from "./api";
import * as client from "./client";
import * as receipt from "./receipt";

export type * from "./api";
// biome-ignore lint/performance/noBarrelFile: Programs outside import the package by one name.
export { RoundtableError } from "./error";

/** @throws RoundtableError `malformed` if an option is not what it should be */
export const createClient: (options: ClientOptions) => Client = client.createClient;

/**
 * Verifies the text of a receipt without any server. `networkId` may be the table's link; if the link names a block, the
 * receipt must contain that block.
 * @throws RoundtableError `not-proven`, `wrong-network`, `diverged`
 */
export const verifyReceipt: (text: string, wanted: { readonly networkId: string }) => Promise<Receipt> =
  receipt.verifyReceipt;
