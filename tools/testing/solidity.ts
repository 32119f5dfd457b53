/** Compiles contracts for tests, with the settings of the committed bytecode. */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import solc from "solc";

const settings = {
  optimizer: { enabled: true },
  evmVersion: "cancun",
  // Without the source's hash, a changed comment does not change the bytecode.
  metadata: { appendCBOR: false },
  outputSelection: { "*": { "*": ["abi", "evm.bytecode.object"] } },
};

/** The contract that is named after its file, which may import the files beside it. The code has no `0x`. */
export function compiled(path: string, content = readFileSync(path, "utf8")): { abi: unknown; code: string } {
  const input = JSON.stringify({ language: "Solidity", sources: { [basename(path)]: { content } }, settings });
  const read = (name: string) => ({ contents: readFileSync(join(dirname(path), name), "utf8") });
  const { abi, evm } = JSON.parse(solc.compile(input, { import: read })).contracts[basename(path)][
    basename(path, ".sol")
  ];
  return { abi, code: evm.bytecode.object };
}
