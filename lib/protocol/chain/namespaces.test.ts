/** The root over the namespaces of a block, against values computed by hand, and its proofs against every forgery. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import type { NetworkId } from "./ids";
import { type NamespaceProof, proveNamespace, validateNamespaceProof } from "./namespaceProof";
import { entryHash, namespaceEntries, namespacesOf } from "./namespaces";
import { unsaltedTx } from "./testing/samples";
import { type Transaction, txIdOf } from "./transaction";

const NETWORK = "00".repeat(32) as NetworkId;
const txOf = (namespace: number, text: string): Transaction => unsaltedTx(new TextEncoder().encode(text), namespace);
const idOf = (tx: Transaction) => txIdOf(NETWORK, tx);

describe("P27: the namespaces of a block", () => {
  const body = [txOf(7, "a"), txOf(1, "b"), txOf(7, "c")];
  const txIds = body.map(idOf);

  test("have the root of the test vector", () => {
    const entries = namespaceEntries(txIds, body);
    expect(txIds).toEqual([
      "5edbe17cffb135c2a27895a896aa56b50dbd19d303326c5a3c7fe55ca88cdcb3",
      "f3e0b62413120780d92428f8a997d0f998b0b234cf9816848210e04903f82cb7",
      "b521b1027d11a785a3684a2089c2c8f06d9da018cb1fc45256875aaf717db93e",
    ]);
    expect(entries.map(({ namespace, count, root }) => [namespace, count, toHex(root)])).toEqual([
      [1, 1, "8f6e65cb28999787e17cfe9df0629a4214562a92d2f5d20c93a5941617434da4"],
      [7, 2, "1defe49e8d0c28164f649393e45f5f268270e65efe0e84714eddfd5601617565"],
    ]);
    expect(entries.map((entry) => toHex(entryHash(entry)))).toEqual([
      "afd3e75a2af5be610c1775263809b6efe2ed32ddd64113040d10b16d1881ca28",
      "6f52be382b53202523b7e48915d75d33056b8f9145873834abb5f04254a63fc0",
    ]);
    expect(namespacesOf(txIds, body)).toEqual({
      namespaceCount: 2,
      namespaceRoot: "7fc31dc1cd9d8b2c983d4459a9d4543951faa61c26e0b74d1d158409bc7851d1",
    });
  });

  test("have count 0 and the empty root if the block is empty", () => {
    expect(namespacesOf([], [])).toEqual({
      namespaceCount: 0,
      namespaceRoot: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    });
  });
});

/** Blocks of up to 24 transactions in a few namespaces, so that any of these is often present and often absent. */
const blocks = fc
  .array(fc.nat({ max: 12 }), { maxLength: 24 })
  .map((namespaces) => namespaces.map((namespace, i) => txOf(namespace, `${i}`)));

describe("P27: a proof for one namespace", () => {
  test("verifies only for exactly the block's transactions in that namespace", () => {
    fc.assert(
      fc.property(blocks, fc.nat({ max: 12 }), fc.nat(), (body, namespace, at) => {
        const txIds = body.map(idOf);
        const header = namespacesOf(txIds, body);
        const own = txIds.filter((_, i) => body[i]?.namespace === namespace);
        const proof = proveNamespace(namespace, namespaceEntries(txIds, body));
        expect(proof.type).toBe(own.length > 0 ? "present" : "absent");
        expect(validateNamespaceProof(header, namespace, own, proof)).toBeUndefined();
        if (own.length === 0) return;
        const without = own.filter((_, i) => i !== at % own.length);
        expect(validateNamespaceProof(header, namespace, without, proof)).toMatch(/^got /);
        expect(validateNamespaceProof(header, namespace, [...own, own[0] as (typeof own)[0]], proof)).toMatch(/^got /);
      }),
    );
  });

  test("cannot prove the absence of a namespace that is in the block", () => {
    fc.assert(
      fc.property(blocks, fc.nat({ max: 12 }), fc.nat({ max: 12 }), (body, namespace, other) => {
        const txIds = body.map(idOf);
        if (!body.some((tx) => tx.namespace === namespace)) return;
        const header = namespacesOf(txIds, body);
        const elsewhere = proveNamespace(other, namespaceEntries(txIds, body));
        // Whatever true leaves a liar picks, none of these pairs has the namespace between them.
        const leaves = namespaceEntries(txIds, body).flatMap((entry, index) => {
          const proof = proveNamespace(entry.namespace, namespaceEntries(txIds, body));
          return proof.type === "present" ? [{ ...entry, index, path: proof.path }] : [];
        });
        const claims: NamespaceProof[] = [
          elsewhere,
          { type: "absent", neighbours: [] },
          ...leaves.map((leaf) => ({ type: "absent", neighbours: [leaf] }) as const),
          ...leaves.flatMap((a) => leaves.map((b) => ({ type: "absent", neighbours: [a, b] }) as const)),
        ];
        for (const claim of claims) expect(validateNamespaceProof(header, namespace, [], claim)).toMatch(/^got /);
      }),
    );
  });
});
