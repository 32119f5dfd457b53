/** The inputs of the test vectors. Where an edit would also break a signature, a quorum signs again, so one check fails. */

import { answerTo, inNamespace, type TestResponse } from "@/extras/sdk/testing/responses";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { namespacesOf } from "@/lib/protocol/chain/namespaces";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import { setHashOf, validatorSetCodec } from "@/lib/protocol/chain/validatorSet";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { headerForm } from "@/lib/protocol/lightClient/chainForms";
import { toJson } from "@/lib/protocol/lightClient/json";
import { receiptToText, stepsJson } from "@/lib/protocol/lightClient/receipt";
import type { GrowingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import { acknowledged, cofactoredSignature, founderSignature, unreduced } from "./chains";

export interface Input {
  readonly type: "genesis" | "seats" | "headers" | "namespace" | "receipt";
  readonly table: string;
  readonly request: TestResponse;
  readonly response: TestResponse;
}
export interface Case extends Input {
  readonly name: string;
  readonly fails: string | null;
}

export const casesOf = async (v1: GrowingChain, v2: GrowingChain, v3: GrowingChain): Promise<Case[]> => [
  valid("a genesis", genesis(v3)),
  valid("a page that spans three sets", page(v3, 7, 1, 5)),
  valid("a page of version 2", page(v2, 7, 2)),
  valid("a page of version 1", page(v1, 7, 2)),
  valid("a receipt with two headers", receipt(v3, 1, 3, 1)),
  valid("a receipt of version 2", receipt(v2, 1, 3)),
  ...[genesisCases, headerCases, certificateCases, stepCases, namespaceCases].flatMap((of) => of(v3)),
  invalid("5.1", "an empty payload", page(v2, 7, 2), { "blocks.0.body.0.payload": "" }),
  invalid("5.6", "a whole block with another payload", page(v1, 7, 2), { "blocks.0.proof.body.1.payload": "00" }),
  ...(await receiptCases(v3)),
];

const OTHER = "ab".repeat(32);

function genesisCases(chain: GrowingChain): Case[] {
  const signed = chain.signedGenesis;
  const { validators } = signed.genesis;
  const first = present(validators[0], "a validator");
  const withKey = (key: string) =>
    genesis(
      chain,
      acknowledged({ ...signed.genesis, validators: validators.with(0, { ...first, vrfKey: key as PublicKey }) }),
    );
  const good = genesis(chain);
  return [
    invalid("1.1", "a trailing byte", good, { signedGenesis: `${good.response.signedGenesis}00` }),
    invalid("1.2", "another table", { ...good, request: { networkId: OTHER } }),
    invalid("1.3", "a repeated key", withKey(first.signingKey)),
    invalid("1.3", "a key of small order", withKey("00".repeat(32))),
    invalid("1.4", "signatures of another attempt", genesis(chain, { ...signed, attempt: 0 })),
    invalid(
      "1.4",
      "three founders of four",
      genesis(chain, { ...signed, acknowledgements: signed.acknowledgements.slice(0, 3) }),
    ),
  ];
}

function headerCases(chain: GrowingChain): Case[] {
  const [one, two] = [headers(chain, 1), headers(chain, 1, 2)];
  const trusting = { ...one, request: { ...one.request, trusted: { height: 1, blockId: chain.blocks[0]?.blockId } } };
  return [
    valid("the trusted block, with a descent of two headers", {
      ...headers(chain, 1, 1, [1, 2]),
      request: trusting.request,
    }),
    valid("a page beyond the newest block", headers(chain, 6)),
    invalid("2.1", "an unknown version", one, { "headers.0.version": 4 }),
    invalid("2.2", "a repeated height", resigned(chain, two, { height: 1 })),
    invalid("2.3", "another parent", two, { "headers.0.round": 1 }),
    invalid("2.4", "an unknown set", resigned(chain, one, { seatsAfter: OTHER })),
    invalid("2.4", "another block at a step's height", resigned(chain, headers(chain, 3), { round: 1 })),
    invalid("2.5", "a skipped block", { ...headers(chain, 2), request: one.request }),
    invalid("2.6", "a past that former validators signed", resigned(chain, trusting, { timestampMs: 1 })),
  ];
}

function certificateCases(chain: GrowingChain): Case[] {
  const one = headers(chain, 1);
  const { certificate } = one.response;
  const by = (signers: number[], round = 0) => ({
    certificate: certified(chain, one.response.headers[0], signers, round),
  });
  const message = signedBytes(chain.table.networkId, { ...certificate, seat: 0 });
  const vote = (signature: string) => ({ "certificate.signatures.0": signature });
  return [
    valid("all seats, in a later round than the header's", one, by([0, 1, 2, 3], 2)),
    valid("ZIP 215: a vote that needs the cofactor", one, vote(cofactoredSignature("00".repeat(32), message))),
    valid("ZIP 215: a vote with a non-canonical R", one, vote(cofactoredSignature(`ee${"ff".repeat(31)}`, message))),
    invalid("3.1", "the certificate of another block", one, { "headers.0.round": 1 }),
    invalid("3.2", "two signers of four", one, by([0, 1])),
    invalid("3.3", "a repeated signer", one, by([0, 1, 1])),
    invalid("3.4", "a quorum and one false vote", one, { ...by([0, 1, 2, 3]), ...vote(certificate.signatures[1]) }),
    invalid("3.4", "an S above the group order", one, vote(unreduced(certificate.signatures[0]))),
    invalid("3.4", "a vote of the replaced validator", resigned(chain, headers(chain, 5), {})),
  ];
}

function stepCases(chain: GrowingChain): Case[] {
  const [replacement, amendment]: TestResponse[] = stepsJson(chain.steps);
  const seats = (...steps: TestResponse[]) => input("seats", chain, {}, { steps, next: 6 });
  function stepTo(from: number, height: number) {
    const set = { from, seats: chain.table.validators };
    const header = { ...replacement.header, height, seatsAfter: setHashOf(chain.table.networkId, set) };
    return { header, certificate: certified(chain, header, [0, 2, 3]), seats: toHex(validatorSetCodec.encode(set)) };
  }
  const stamped = seats({ ...amendment, certificate: certified(chain, amendment.header) });
  return [
    valid("a replacement and an amendment", seats(replacement, amendment)),
    invalid("4.1", "a set that starts late", seats(stepTo(9, 3))),
    invalid("4.2", "other validators", seats({ ...replacement, seats: stepTo(4, 3).seats })),
    invalid("4.3", "a step below its signers' first height", seats(replacement, stepTo(3, 2))),
    invalid("4.4", "hidden parameters", stamped, { "steps.0.params": undefined }),
    invalid("4.4", "other parameters", stamped, { "steps.0.params": `${amendment.params.slice(0, -2)}09` }),
    invalid("3.4", "a step with false votes", seats(replacement), { "steps.0.certificate.round": 1 }),
  ];
}

function namespaceCases(chain: GrowingChain): Case[] {
  const of = (namespace: number) => page(chain, namespace, 1);
  const [below, own] = of(5).response.blocks[0].proof.neighbours;
  const [, above] = of(8).response.blocks[0].proof.neighbours;
  const hidden = (...neighbours: TestResponse[]) => ({
    "blocks.0.body": [],
    "blocks.0.txIds": [],
    "blocks.0.proof": { type: "absent", neighbours },
  });
  const { header: first, body } = of(7).response.blocks[0];
  const foreign = [txOf("pay eve 1", 8)];
  const txIds = txIdsOf(chain.table.networkId, foreign);
  const header = { ...first, ...namespacesOf(txIds, [txOf("pay eve 1", 7)]) };
  const certificate = certified(chain, header);
  const proof = { type: "present", index: 0, path: [] };
  const blocks = [{ header, blockId: certificate.blockId, txIds, body: toJson(foreign), proof }];
  return [
    valid("absence between two namespaces", of(8)),
    valid("absence above all namespaces", of(13)),
    invalid("5.1", "a transaction of another namespace", of(7), { blocks, certificate }),
    invalid("5.2", "an omitted transaction", of(7), { "blocks.0.body": body.slice(1) }),
    invalid("5.3", "a transaction with a proof of absence", of(8), { "blocks.0.body": toJson(foreign) }),
    invalid("5.4", "an invented neighbour", of(7), hidden(below, { ...own, namespace: 8 })),
    invalid("5.5", "neighbours that are not adjacent", of(7), hidden(below, above)),
    invalid("5.5", "the namespace as its own neighbour", of(7), hidden(below, own)),
    invalid("5.5", "only the lower neighbour", of(7), hidden(below)),
    invalid("5.5", "only the upper neighbour", of(7), hidden(above)),
    invalid("5.5", "no neighbours", of(7), hidden()),
  ];
}

async function receiptCases(chain: GrowingChain): Promise<Case[]> {
  // A branch with a single step keeps these receipts short.
  const amended = chain.fork(0);
  await amended.amend({ sealedMax: 8 });
  await amended.add(present(chain.blocks.at(-1), "a block").body);
  const [plain, envelope] = [receipt(chain, 1, 3), receipt(amended, 2, 1)];
  const later = headers(chain, 2).response;
  return [
    valid("a receipt whose step omits its parameters", receipt(amended, 2, 0)),
    valid("the receipt of an envelope", envelope),
    invalid("6.1", "the format of another genesis version", plain, { format: "roundtable-receipt/2" }),
    invalid("6.2", "another network ID", plain, { networkId: OTHER }),
    invalid("6.3", "another payload", plain, { "tx.payload": "00" }),
    invalid("6.4", "another path", plain, { "path.0": OTHER }),
    invalid("6.5", "another height", plain, { height: 2 }),
    invalid("6.6", "another position", plain, { position: 2 }),
    invalid("6.6", "a later block", plain, { height: 2, headers: later.headers, certificate: later.certificate }),
    invalid("6.7", "an envelope without parameters", envelope, { "steps.0.params": undefined }),
  ];
}

/** New values, by their dotted path in the response. */
type Edits = Readonly<Record<string, unknown>>;

const valid = (name: string, given: Input, edits?: Edits): Case => ({ name, fails: null, ...edited(given, edits) });
const invalid = (fails: string, name: string, given: Input, edits?: Edits): Case => ({
  ...valid(name, given, edits),
  fails,
});

function edited(given: Input, edits: Edits = {}): Input {
  const response = structuredClone(given.response);
  for (const [path, value] of Object.entries(edits)) {
    const names = path.split(".");
    const last = present(names.pop(), "a field");
    names.reduce((part: TestResponse, name) => part[name], response)[last] = value;
  }
  return { ...given, response };
}

export const nameOf = ({ table }: GrowingChain): string => `version ${table.genesis.version}`;

function input(type: Input["type"], chain: GrowingChain, request: object, response: object): Input {
  return { type, table: nameOf(chain), request, response };
}

function genesis(chain: GrowingChain, signed: SignedGenesis = chain.signedGenesis): Input {
  const signedGenesis = toHex(signedGenesisCodec.encode(signed));
  return input("genesis", chain, { networkId: networkIdOf(signed.genesis) }, { signedGenesis });
}

function headers(chain: GrowingChain, from: number, count = 1, uncertified: number[] = []): Input {
  const known = { chain, head: null, uncertified: new Set(uncertified) };
  return input(
    "headers",
    chain,
    { from, count },
    answerTo(known, "headers", new URLSearchParams(`from=${from}&count=${count}`)),
  );
}

function page(chain: GrowingChain, namespace: number, from: number, count = 1): Input {
  const { headers: _, ...ending } = headers(chain, from, count).response;
  const isWhole = chain.table.setHash === null;
  const blocks = chain.blocks.slice(from - 1, from - 1 + count).map((block) => inNamespace(block, namespace, isWhole));
  return input("namespace", chain, { namespace, from, count }, { blocks, ...ending });
}

const receipt = (chain: GrowingChain, height: number, position: number, descent = 0): Input =>
  input("receipt", chain, {}, JSON.parse(receiptToText(receiptOf(chain, height, position, descent))));

/** Changes the last header of a list, and lets the founders sign it. */
function resigned(chain: GrowingChain, given: Input, fields: object): Input {
  const header = { ...given.response.headers.at(-1), ...fields };
  return edited(given, { headers: given.response.headers.with(-1, header), certificate: certified(chain, header) });
}

function certified({ table }: GrowingChain, json: unknown, signers = [0, 1, 3], round = 0) {
  const header = headerForm(json, "", "refused");
  const vote = { type: "finality", height: header.height, round, blockId: blockIdOf(header) } as const;
  const sign = (seat: number) => toHex(founderSignature(seat, signedBytes(table.networkId, { ...vote, seat })));
  return { ...vote, signers, signatures: signers.map(sign) };
}
