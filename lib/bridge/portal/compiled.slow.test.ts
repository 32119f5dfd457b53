/**
 * The committed code is what the sources compile to. `vitest --update` rewrites it.
 * The code decides every portal's address and every chain's first state, so a release can never change it.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, test } from "vitest";

type Import = (path: string) => { contents: string };

const load = createRequire(import.meta.url);
const solc: { compile(input: string, callbacks: { import: Import }): string } = load("solc");

const ENDING = (code: string): string => `export const CODE: \`0x\${string}\` =\n  "0x${code}";\n`;

/** Without metadata, a changed comment leaves the code alone. */
const SETTINGS = { optimizer: { enabled: true, runs: 200 }, evmVersion: "cancun", metadata: { appendCBOR: false } };

function compile(file: string, part: string) {
  const sources = { source: { content: readFileSync(load.resolve(`./contracts/${file}.sol`), "utf8") } };
  const settings = { ...SETTINGS, outputSelection: { source: { "*": ["abi", `evm.${part}.object`] } } };
  const { errors = [], contracts } = JSON.parse(
    solc.compile(JSON.stringify({ language: "Solidity", sources, settings }), {
      import: (path) => ({ contents: readFileSync(load.resolve(path), "utf8") }),
    }),
  );
  expect(errors.filter(({ severity }: { severity: string }) => severity === "error")).toEqual([]);
  return contracts.source;
}

test.each([
  ["Portal", "bytecode", "The code creates the contract."],
  ["Passer", "deployedBytecode", "The code is that of the account."],
])("the committed bytecode and ABI of the contract %s match its Solidity source", async (name, part, remark) => {
  const { [name]: first, [`${name}2`]: second } = compile(name, part);
  const origin = `Compiled from contracts/${name}.sol by compiled.slow.test.ts. Do not edit.`;
  const items = first.abi.map((item: object) =>
    JSON.stringify(item, (key, value) => (key === "internalType" ? undefined : value)),
  );
  await expect(`/** ${origin} ${remark} */

// biome-ignore format: one line for each item
export const ABI = [
  ${items.join(",\n  ")},
] as const;

${ENDING(first.evm[part].object)}`).toMatchFileSnapshot(`./compiled${name}.ts`);
  if (second === undefined) return;
  expect(second.abi).toEqual(first.abi);
  await expect(`/** ${origin} ${remark} */\n\n${ENDING(second.evm[part].object)}`).toMatchFileSnapshot(
    `./compiled${name}2.ts`,
  );
});
