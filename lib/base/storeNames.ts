/** The name of a seat's database in a browser, which is also the name of the Web Lock that its tab holds. */

/** Raised with every change of tables, keys or records. */
const SCHEMA = 1;

export const STORE_PREFIX = `roundtable/${SCHEMA}/`;

/** @param signingKey in hex */
export const storeNameOf = (roomCode: string, signingKey: string): string => `${STORE_PREFIX}${roomCode}/${signingKey}`;
