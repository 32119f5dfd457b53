/**
 * Rebuilds the test chain of ethereum/execution-apis on a Roundtable chain. The original has another chain ID and begins with
 * proof of work, so it cannot be imported. Each of its transactions is signed again, in a block with the same number.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  concat,
  fromRlp,
  getContractAddress,
  type Hex,
  keccak256,
  numberToHex,
  parseGwei,
  parseTransaction,
  recoverTransactionAddress,
  type TransactionSerializable,
  type TransactionSerialized,
  toRlp,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { recoverAuthorizationAddress } from "viem/utils";
import { ACCOUNTS, GENESIS_TIME_MS, sign, tableBlock } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmBlock } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { bytesOf, hexOf, quantity } from "@/extras/ethereum/rpc/params";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { present } from "@/lib/base/assert";
import { defaultRules } from "@/lib/protocol/chain/evmParams";

type Alloc = Record<string, { readonly balance: Hex; readonly code?: Hex }>;
type Rlp = Hex | readonly Rlp[];

const BLOCK_MS = 10_000;
/** The gas of every transaction. It is too little for the large logs of block 2, whose surcharge would split the block (E11). */
const GAS = 500_000n;
const FEE_CAP = parseGwei("100");

const signerOf = (original: Hex) => privateKeyToAccount(keccak256(original));
const digitsOf = (hex: Hex): string => hex.slice(2).toLowerCase();

export async function rebuildChain(folder: string) {
  const genesis: { alloc: Alloc; gasLimit: Hex } = JSON.parse(readFileSync(join(folder, "genesis.json"), "utf8"));
  const alloc = Object.entries(genesis.alloc).map(([digits, account]) => ({
    ...account,
    address: `0x${digits}` as const,
  }));
  const funded = alloc.filter(({ balance }) => BigInt(balance) > 1n);
  const accounts = [...funded.map(({ address }) => signerOf(address)), ACCOUNTS[0]].map(({ address }) => ({
    address: `0x${digitsOf(address)}` as const,
    balance: String(10n ** 36n),
  }));
  const rules = { ...defaultRules(), workPerSecond: 4_000_000_000 };
  const server = await createTestServer({ gasLimit: Number(genesis.gasLimit), accounts, rules });
  const { chain } = server;
  const { chainId } = chain;

  /** From the digits of an original address or hash to those on this chain. */
  const counterparts = new Map<string, string>();
  const pair = (original: Hex, own: Hex) => counterparts.set(digitsOf(original), digitsOf(own));
  const translate = <Text extends string>(text: Text) =>
    [...counterparts].reduce<string>((rest, [original, own]) => rest.replaceAll(original, own), text) as Text;
  for (const { address } of funded) pair(address, signerOf(address).address);

  async function signAgain(raw: Hex, changes: (original: TransactionSerializable) => object = () => ({})) {
    const serializedTransaction = raw as TransactionSerialized;
    const from = await recoverTransactionAddress({ serializedTransaction });
    const { r, s, v, yParity, ...original } = parseTransaction(serializedTransaction);
    const signer = signerOf(from);
    const authorizationList = [];
    for (const authorization of original.type === "eip7702" ? original.authorizationList : []) {
      const authority = signerOf(await recoverAuthorizationAddress({ authorization }));
      const { address, nonce } = authorization;
      authorizationList.push(await authority.signAuthorization({ address: translate(address), nonce, chainId }));
    }
    const own = await signer.signTransaction({
      ...original,
      ...(original.to && { to: translate(original.to) }),
      ...(original.type === "eip7702" && { authorizationList }),
      ...changes(original),
      chainId,
    } as TransactionSerializable);
    const nonce = BigInt(original.nonce ?? 0);
    if (!original.to) pair(getContractAddress({ from, nonce }), getContractAddress({ from: signer.address, nonce }));
    pair(keccak256(raw), keccak256(own));
    return own;
  }

  // The contracts of the original genesis are deployed at the start of block 1.
  const payloads = [];
  for (const { address, code } of alloc) {
    if (code === undefined || SYSTEM_CONTRACTS.some((contract) => contract.address === address)) continue;
    const nonce: number = payloads.length;
    payloads.push(await sign(ACCOUNTS[0], { chainId, nonce, gas: GAS, data: deploying(code) }));
    pair(address, getContractAddress({ from: ACCOUNTS[0].address, nonce: BigInt(nonce) }));
  }
  const blocks: EvmBlock[] = [];
  for (const { header, transactions } of readBlocks(join(folder, "chain.rlp"))) {
    pair(header[0] as Hex, chain.head().hash);
    for (const raw of transactions) payloads.push(bytesOf(await signAgain(raw, includable)));
    const [height, count] = [blocks.length + 1, payloads.length];
    const [block] = chain.append([tableBlock(height, payloads.splice(0), GENESIS_TIME_MS + height * BLOCK_MS)]).blocks;
    if (block?.transactions.length !== count) throw new Error(`block ${height} lacks transactions`);
    blocks.push(block);
    pair(keccak256(toRlp(header)), block.hash);
  }
  return {
    server,
    blocks,
    /** Replaces the addresses, hashes, times and signatures in a request of the vectors. */
    async adapt(text: string): Promise<{ method: string; params?: unknown[] }> {
      const original = JSON.parse(text);
      if (original.method === "eth_sendRawTransaction")
        return { ...original, params: [await signAgain(original.params[0])] };
      return JSON.parse(translate(text), (key, value) =>
        key === "time" ? quantity(Number(value) + GENESIS_TIME_MS / 1000) : value,
      );
    },
  };
}

/** The fees and the gas of the early blocks are too low for Osaka. A blob transaction loses its blobs, and keeps its nonce. */
const includable = ({ type, gasPrice }: TransactionSerializable) => ({
  gas: GAS,
  ...(gasPrice === undefined && type !== "legacy" ? { maxFeePerGas: FEE_CAP } : { gasPrice: FEE_CAP }),
  ...(type === "eip4844" && { type: "eip1559", blobVersionedHashes: undefined, maxFeePerBlobGas: undefined }),
});

/** Init code that returns the bytes after its own ten. */
const deploying = (code: Hex): Hex =>
  concat(["0x61", numberToHex(code.length / 2 - 1, { size: 2 }), "0x80600a5f395ff3", code]);

/** The file is a sequence of blocks, which a prefix turns into one list. */
function readBlocks(path: string) {
  const bytes = readFileSync(path);
  const list = fromRlp(concat(["0xfa", numberToHex(bytes.length, { size: 3 }), hexOf(bytes)])) as Rlp[][][];
  return list.map(([header, transactions = []]) => ({
    header: present(header, "a header"),
    transactions: transactions.map((item) => (typeof item === "string" ? item : toRlp(item))),
  }));
}
