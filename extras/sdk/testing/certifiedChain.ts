/** Test support: the real JSON-RPC server behind `fetch`, on a table whose keys the test has. Its responses can be falsified. */
import { BaseError, createPublicClient } from "viem";
import { certificateCodec, type SignedState, stateDigest } from "@/extras/ethereum/certificates/format";
import { createStateSigner } from "@/extras/ethereum/certificates/signatures";
import { encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import { secondRules } from "@/extras/ethereum/chain/testing/testChain";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { serverWithContracts, word } from "@/extras/ethereum/rpc/testing/contracts";
import { type VerifyingOptions, verifyingTransport } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { defaultEvm, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { bindingBytes } from "@/lib/protocol/chain/stateBinding";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { createTestGateway } from "./gateway";
import type { TestResponse } from "./responses";

const RULES = secondRules({ chainId: 4_242 });

/** @param startMs the time of the table's genesis */
export async function certifiedChain(evm: EvmParams | null = { ...defaultEvm(), ...RULES }, startMs = Date.now()) {
  const table = await growingChain({ dedupWindow: 1_024, ...(evm && { evm }) }, startMs);
  await table.add([]);
  const { networkId } = table.table;
  const server = await serverWithContracts(RULES);
  const gateway = {
    http: createTestGateway(table),
    certificate: null as unknown,
    asked: [] as string[],
    /** By method. Each gets the true result, and returns the response. */
    lies: {} as Record<string, (result: TestResponse, params: TestResponse) => unknown>,
  };
  async function fetch(url: string, init: RequestInit): Promise<Response> {
    if (!url.endsWith("/rpc")) return gateway.http.fetch(url, init);
    const body = JSON.parse(String(init.body));
    return Response.json(await (Array.isArray(body) ? Promise.all(body.map(respond)) : respond(body)));
  }

  async function respond(request: TestResponse) {
    gateway.asked.push(request.method);
    const isCertificate = request.method === "roundtable_getCertificate";
    const response = isCertificate ? { result: gateway.certificate } : await server.post(request);
    return { id: request.id, ...((await gateway.lies[request.method]?.(response.result, request.params)) ?? response) };
  }

  /** Lets founders sign the newest block. `altered` changes the state after they have signed. */
  async function certify({
    seats = [0, 1, 2],
    signedFor = `${networkId}`,
    boundFor = `${networkId}`,
    ageMs = 0,
    altered = {},
  } = {}) {
    const head = server.chain.head();
    const state: SignedState = {
      ...{ tableHeight: server.chain.tableHeight(), tableBlockId: word(1), timestampMs: Date.now() - ageMs },
      ...{ blockNumber: head.number, blockHash: head.hash, stateRoot: head.stateRoot, remainderHash: word(2) },
    };
    const votes = seats.map(async (seat) => {
      const [key, signer] = [present(table.keys[seat], "a key"), createStateSigner()];
      const binding = await key.sign(bindingBytes(boundFor, signer.address));
      return { signingKey: toHex(key.publicKey), binding, signature: signer.sign(stateDigest(signedFor, state)) };
    });
    const encoded = certificateCodec.encode({ state: { ...state, ...altered }, votes: await Promise.all(votes) });
    gateway.certificate = { certificate: hexOf(encoded), header: encodeHeader(head, FIXED_HEADER) };
  }
  await certify();
  const options = { url: "http://gateway.test", table: networkId };
  const clientOf = (more: Partial<VerifyingOptions> = {}) =>
    createPublicClient({ transport: verifyingTransport({ ...options, ...more }) });
  return { table, server, gateway, certify, options, clientOf, fetch };
}

export const causeOf = (error: unknown) => (error instanceof BaseError ? error.walk() : error);
export const failureOf = (read: Promise<unknown>) =>
  read.then(
    (answer) => `answered ${answer}`,
    (error) => Object(causeOf(error)).message,
  );
export const flipped = (hex: string): string => `${hex.slice(0, -1)}${hex.endsWith("0") ? 1 : 0}`;
