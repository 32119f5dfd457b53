/**
 * Test support: the data folders of stopped tables, byte for byte as earlier releases wrote them, without lock files and
 * `peers.json`. A fixture is JSON compressed with Brotli, and has each file in hexadecimal under its path.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

/** Each has a folder for every validator, the folder `gateway`, and the `receipt.json` of the last of its three transactions. */
export const STORED_TABLES = {
  /** Release 1.0.0, genesis version 2. The seats have their own keys. */
  genesis2: {
    roomCode: "KKPJZ59B",
    networkId: "092286bc4004413856ddc7d4cbb2638ef7f475b70be18f81020e2f52610d3e61",
    validators: ["ada", "ben", "cleo", "dan"],
  },
  /**
   * Release 1.1.0, genesis version 3 in `table.json`, and an Ethereum chain of the first rules on which the first test account
   * has paid twice. `ethereumBlock.json` names the last block. The validators, and the submitters `gateway` and `leaked`, each
   * have a `NAME.key`. The archive's content is still in its write-ahead log.
   */
  firstRules: {
    roomCode: "832JJZXG",
    networkId: "a7d3417ba33e10e2fdd1b0c81cbd1a38fe5557eb5fe70b454ec5d7b963671636",
    validators: ["ada", "ben", "cleo", "dan", "eve"],
  },
} as const;

/** Writes the table's files into `home`. */
export function restoreTable(name: keyof typeof STORED_TABLES, home: string): void {
  const packed = readFileSync(new URL(`${name}.json.br`, import.meta.url));
  const files: Record<string, string> = JSON.parse(brotliDecompressSync(packed).toString());
  for (const [path, hex] of Object.entries(files)) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), hex, { encoding: "hex", mode: 0o600 });
  }
}
