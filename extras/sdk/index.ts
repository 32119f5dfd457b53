/** `roundtable-sdk`: submits transactions to a Roundtable table, and reads and verifies its blocks. */

import type { Receipt } from "@/lib/client/values";
import type { Client, ClientOptions, LinkOptions } from "./api";
import { optionsOf } from "./arguments";
import * as client from "./client";
import * as receipt from "./receipt";

// biome-ignore lint/performance/noBarrelFile: Programs outside import the package by one name.
export { RoundtableError } from "@/lib/client/error";
export type * from "@/lib/client/options";
export type * from "@/lib/client/values";
export type * from "./api";

/**
 * Creates a client for one table. The client sends no request until you call one of its methods.
 *
 * @example
 * const client = createClient(link, { timeoutMs: 10_000 });
 * console.log((await client.getTable()).networkId);
 * @param link The table's link. The client verifies every response against the network ID after the link's `#`, and
 * against the block that the link names, if any. To name the server and the table separately, pass a `ClientOptions`
 * as the only argument.
 * @param options A `ClientOptions` without `url` and `table`.
 * @returns A client with the methods described below.
 * @throws `malformed` if an option is invalid, or if the link lacks its network ID and the options have neither
 * `networkId` nor `allowUnknownNetwork`.
 */
export function createClient(link: string, options?: LinkOptions): Client;
export function createClient(options: ClientOptions): Client;
export function createClient(given: string | ClientOptions, more?: LinkOptions): Client {
  return client.createClient(optionsOf(given, more));
}

/**
 * Verifies a saved receipt offline. A valid receipt proves that some transaction is final, so compare the returned
 * `txId` with the ID that you expect.
 *
 * @example
 * const { text } = await client.getReceipt({ id });
 * const { txId } = await verifyReceipt(text, { networkId: link });
 * console.log(txId === id);
 * @param text The receipt as JSON text.
 * @param networkId The expected network ID, or the table's link. If the link names a block, the receipt must contain
 * that block's header.
 * @returns A `Receipt`. If the receipt proves the payload of a sealed transaction, `opened` is that payload.
 * @throws `not-proven` if the receipt is invalid, or does not contain the block that the link names. In the second
 * case, use `getReceipt`, which fetches the headers between the two blocks.
 * @throws `wrong-network` if the receipt belongs to another table.
 * @throws `diverged` if the receipt contradicts the block that the link names.
 * @throws `malformed` if `text` is not a string, or `networkId` is neither a network ID nor a link that includes one.
 */
export const verifyReceipt: (text: string, wanted: { readonly networkId: string }) => Promise<Receipt> =
  receipt.verifyReceipt;
