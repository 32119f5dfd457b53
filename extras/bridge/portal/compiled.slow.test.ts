/**
 * The committed code is what the sources compile to. `vitest --update` rewrites it.
 * The code decides every portal's address and every chain's first state, so a release can never change it.
 */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { compileSolidity } from "@/tools/testing/solidity";

const ENDING = (code: string): string => `export const CODE: \`0x\${string}\` =\n  "0x${code}";\n`;

test.each([
  ["Portal", "bytecode", "The code creates the contract."],
  ["Passer", "deployedBytecode", "The code is that of the account."],
] as const)(
  "the committed bytecode and ABI of the contract %s match its Solidity source",
  async (name, part, remark) => {
    const contracts = compileSolidity(`extras/bridge/portal/contracts/${name}.sol`);
    const first = present(contracts[name], name);
    const second = contracts[`${name}2`];
    const origin = `Compiled from contracts/${name}.sol by compiled.slow.test.ts. Do not edit.`;
    const items = first.abi.map((item) =>
      JSON.stringify(item, (key, value) => (key === "internalType" ? undefined : value)),
    );
    await expect(`/** ${origin} ${remark} */

// biome-ignore format: one line for each item
export const ABI = [
  ${items.join(",\n  ")},
] as const;

${ENDING(first[part])}`).toMatchFileSnapshot(`./compiled${name}.ts`);
    if (second === undefined) return;
    expect(second.abi).toEqual(first.abi);
    await expect(`/** ${origin} ${remark} */\n\n${ENDING(second[part])}`).toMatchFileSnapshot(`./compiled${name}2.ts`);
  },
);
