/** Runs the published vectors through the SDK. To regenerate them, run this file with `npx vitest run -u`. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { headersSchema, namespaceBlocksSchema, receiptSchema, seatsSchema } from "@/extras/gateway/schemas";
import { readHeaders, readNamespace } from "@/extras/sdk/blocks";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { openTable } from "@/extras/sdk/table";
import type { TestResponse } from "@/extras/sdk/testing/responses";
import type { Transport } from "@/extras/sdk/transport";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import type { Case } from "./cases";
import { generateVectors } from "./generate";

const text = await generateVectors();
const { tables, cases }: { tables: TestResponse; cases: (Case & { result: unknown })[] } = JSON.parse(text);
const verifier = createVerifier(crypto.subtle);

/** What the SDK says when a check fails. */
const REASONS: Readonly<Record<string, RegExp>> = {
  "1.1": /want a signed genesis/,
  "1.2": /table has network ID/,
  "1.3": /got key/,
  "1.4": /acknowledgement/,
  "2.1": /version 4/,
  "2.2": /got height/,
  "2.3": /want parent/,
  "2.4": /do not lead to that set/,
  "2.5": /the response starts at/,
  "2.6": /the link names/,
  "3.1": /got a certificate of block/,
  "3.2": /signers, want at least/,
  "3.3": /signers out of order/,
  "3.4": /that do not verify/,
  "4.1": /want a set from height/,
  "4.2": /got validator set/,
  "4.3": /change at height/,
  "4.4": /got parameters that block/,
  "5.1": /got a transaction in namespace|payload "", want/,
  "5.2": /got root/,
  "5.3": /a proof that there are none/,
  "5.4": /got root/,
  "5.5": /neighbouring|adjacent/,
  "5.6": /give log root/,
  "6.1": /got format/,
  "6.2": /belongs to network/,
  "6.3": /transaction id:/,
  "6.4": /inclusion:/,
  "6.5": /place: got height/,
  "6.6": /place: got (entry|position)/,
  "6.7": /got no parameters/,
};

test("the published vectors are the generated ones, and have less than 200 kB with those for sealing", async () => {
  await expect(text).toMatchFileSnapshot("../../../docs/vectors/verifier.json");
  expect(text.length + readFileSync("docs/vectors/sealed.json").length).toBeLessThan(200_000);
});

test("each numbered check of the manual has an input that fails it, and each such input has a check", () => {
  const numbers = readFileSync("docs/specification/write-a-verifier.md", "utf8").match(/(?<=^- \*\*)\d\.\d+/gm);
  expect(numbers).toEqual([...new Set(cases.flatMap(({ fails }) => fails ?? []))].toSorted());
  expect(numbers).toEqual(Object.keys(REASONS));
});

test.each(cases.filter(({ fails }) => fails === null))("accepts $name, in the HTTP API's shape", async (each) => {
  expect(await verify(each)).toEqual(each.result);
  const schemas = {
    seats: seatsSchema,
    headers: headersSchema,
    namespace: namespaceBlocksSchema,
    receipt: receiptSchema,
  };
  if (each.type !== "genesis") expect(schemas[each.type].parse(each.response)).toEqual(each.response);
});

test.each(cases.filter(({ fails }) => fails !== null))("check $fails refuses $name", async (each) => {
  await expect(verify(each)).rejects.toThrow(REASONS[`${each.fails}`]);
});

async function verify({ type, table, request, response }: Case): Promise<unknown> {
  const networkId = request.networkId ?? tables[table].networkId;
  if (type === "receipt") {
    const { txId, height, index, position } = await verifyReceipt(JSON.stringify(response), { networkId });
    return { txId, height, index, position };
  }
  const { signedGenesis, steps } = { ...tables[table], ...response };
  const get: Transport["get"] = async (path) => {
    if (path === "") return { signedGenesis, first: 1 };
    return path === "seats" ? { steps: unsent.splice(0) } : response;
  };
  const unsent = [...steps];
  const wanted = { table: networkId, networkId, block: request.trusted };
  const opened = await openTable({ transport: { get } as Transport, verifier, store: undefined, wanted });
  switch (type) {
    case "genesis":
      return {
        signingKeys: opened.table.validators.map(({ signingKey }) => signingKey),
        setHash: opened.table.setHash,
      };
    case "seats":
      await opened.lineage.amended();
      return opened.lineage
        .sets()
        .tables.slice(1)
        .map(({ from, setHash }) => ({ from, setHash }));
    case "headers":
      return (await readHeaders(opened, request)).map(({ blockId }) => blockId);
    case "namespace":
      return (await readNamespace(opened, request.namespace, request)).map(({ blockId, txIds }) => ({
        blockId,
        txIds,
      }));
  }
}
