/** Turns a JSON-RPC server into a development node, as Hardhat's and Foundry's are. Only a devnet's gateway does that. */

import { fromCreate } from "ox/ContractAddress";
import { keccak256 } from "ox/Hash";
import { concat, fromString, type Hex } from "ox/Hex";
import { getSignPayload as messageHash } from "ox/PersonalMessage";
import { sign } from "ox/Secp256k1";
import { toHex } from "ox/Signature";
import { formatEther } from "ox/Value";
import { allowsBalanceControl, type Control, OWED_BLOCKS_MAX, TIMESTAMP_MAX } from "@/extras/ethereum/chain/controls";
import type { Derived, EvmBlock, EvmTransaction } from "@/extras/ethereum/chain/types";
import { SKIP_TEXTS } from "@/extras/ethereum/rpc/admission";
import { refuseIfEnded } from "@/extras/ethereum/rpc/bridgeEnded";
import { revertError, revertReason } from "@/extras/ethereum/rpc/calls";
import { invalidParams, RpcError, refused } from "@/extras/ethereum/rpc/errors";
import {
  invalid,
  isAbsent,
  isRecord,
  type Methods,
  parseAddress,
  parseCount,
  parseData,
  parseQuantity,
  parseRecord,
  parseState,
  quantity,
} from "@/extras/ethereum/rpc/params";
import type { Extended, Extension } from "@/extras/ethereum/rpc/rpc";
import { decodeFields } from "@/extras/ethereum/rpc/transaction";
import { typedDataHash, typedDataSchema } from "@/extras/ethereum/signing/typedData";
import { present } from "@/lib/base/assert";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { createAutomine } from "./automine";
import { consoleOfBlock, printingCallMethods } from "./console";
import type { SubmitControl } from "./controlling";
import { createControlling } from "./controlling";
import { type Holds, isHeldBack, readerOf } from "./holds";
import { DEVELOPMENT_ACCOUNTS } from "./keys";
import { signRequest } from "./signRequest";

/** @param print gets the log's lines of one table block, or of one call */
export const developmentNode =
  (format: LogFormat | "quiet", print: (text: string) => void, holds?: Holds) =>
  (plain: Extended): Extension => {
    function log(entries: readonly Entry[]): void {
      if (format !== "quiet" && entries.length > 0)
        print(entries.map((entry) => logLine(entry, format, new Date())).join("\n"));
    }
    const calls = format === "quiet" ? {} : printingCallMethods(plain, (lines) => log(lines.map((msg) => ({ msg }))));
    const server = { ...plain, methods: { ...plain.methods, ...calls } };
    const holding = holds && readerOf(holds);
    if (holding) server.pool.holdBack((transaction) => isHeldBack(holding(), transaction));
    const automine = createAutomine(server, holding);
    const reverts = createReverts(automine.send);
    const controlling = createControlling(server);
    return {
      methods: {
        eth_sendRawTransaction: ([raw]) => automine.send(raw),
        ...(holds && { roundtable_heal: automine.drained }),
        roundtable_settle: automine.settle,
        ...calls,
        ...accountMethods(server, reverts.send),
        ...hardhatMethods(server, reverts.send, controlling.submit),
        ...timeTravelMethods(server, controlling.submit),
      },
      onDerived(derived) {
        if (format !== "quiet") log(entriesOf(derived, (block) => consoleOfBlock(server.chain, block)));
        reverts.onDerived(derived);
        automine.onDerived(derived);
        controlling.onDerived(derived);
      },
      close() {
        automine.close();
        controlling.close();
      },
    };
  };

const KEYS = new Map(DEVELOPMENT_ACCOUNTS.map(({ address, privateKey }) => [address.toLowerCase(), privateKey]));

/** The methods with which a devnet signs for its public accounts. */
function accountMethods(server: Extended, send: (raw: Hex) => Promise<Hex>): Methods {
  const signed = (request: unknown) => signRequest(server, request, keyOf(parseRecord(request, "transaction").from));
  return {
    eth_accounts: () => [...KEYS.keys()],
    eth_requestAccounts: () => [...KEYS.keys()],
    eth_sendTransaction([request]) {
      refuseIfEnded(server.chain);
      return send(signed(request));
    },
    eth_signTransaction: ([request]) => signed(request),
    eth_sign: ([address, message]) => signHash(address, messageHash(parseData(message, "message"))),
    personal_sign: ([message, address]) => signHash(address, messageHash(parseMessage(message))),
    eth_signTypedData_v4: ([address, typed]) => signHash(address, parseTypedHash(typed)),
  };
}

function keyOf(value: unknown): Hex {
  const address = parseAddress(value, "from");
  const key = KEYS.get(address);
  if (key === undefined) throw refused(`unknown account ${address}; the devnet signs only for those of eth_accounts`);
  return key;
}

const signHash = (address: unknown, payload: Hex): Hex => toHex(sign({ payload, privateKey: keyOf(address) }));

/** Like wallets, the devnet also takes plain text. */
const parseMessage = (value: unknown): Hex =>
  typeof value === "string" && !value.startsWith("0x") ? fromString(value) : parseData(value, "message");

function parseTypedHash(value: unknown): Hex {
  try {
    return typedDataHash(
      typedDataSchema.parse(typeof value === "string" ? boundedJson(value, JSON_LIMITS.message) : value),
    );
  } catch (error) {
    throw invalid("typed data", `the JSON of EIP-712 (${messageOf(error).slice(0, 200)})`);
  }
}

const PAYER = DEVELOPMENT_ACCOUNTS[9];

/** The methods that Hardhat Ignition and the OpenZeppelin upgrades plugin expect of every node with the chain ID 31337. */
function hardhatMethods(server: Extended, send: (raw: Hex) => Promise<Hex>, submit: SubmitControl): Methods {
  const { chain, methods } = server;
  const balanceOf = (address: Hex) => chain.engine.account(parseState(chain, "latest").state, address).balance;

  async function setBalance([value, wanted]: readonly unknown[]): Promise<void> {
    const [address, balance] = [parseAddress(value), parseQuantity(wanted, "balance")];
    const lacking = balance - balanceOf(address);
    if (lacking === 0n) return;
    await (allowsBalanceControl(chain.params())
      ? submit({ type: "setBalance", address, balance })
      : pay(address, lacking));
  }

  /** On a chain that cannot create ether, such as one with an L1, the last account pays the difference. */
  async function pay(to: Hex, wei: bigint): Promise<void> {
    const from = parseAddress(PAYER.address);
    const funds = balanceOf(from);
    if (wei < 0n || wei >= funds || to === from)
      throw refused(
        `this devnet cannot create or destroy ether, so it can only raise a balance, by a payment from ${PAYER.address}, which has ${formatEther(funds)} ether`,
      );
    // PUSH20 and SELFDESTRUCT pay a contract without running its code, which may refuse ether.
    const hasCode = chain.engine.code(parseState(chain, "latest").state, to) !== "0x";
    const target = hasCode ? { data: concat("0x73", to, "0xff") } : { to };
    await send(signRequest(server, { from, ...target, value: quantity(wei) }, PAYER.privateKey));
  }

  return {
    // With a new `instanceId`, the tools forget the deployments on an earlier devnet.
    hardhat_metadata: () => ({
      clientVersion: present(methods.web3_clientVersion, "web3_clientVersion")([]),
      chainId: chain.chainId,
      instanceId: `0x${chain.genesis.networkId}`,
      latestBlockNumber: chain.head().number,
      latestBlockHash: chain.head().hash,
    }),
    hardhat_setBalance: setBalance,
    anvil_setBalance: setBalance,
    anvil_getAutomine: () => true,
  };
}

// Answers `eth_sendTransaction` with an error if the transaction has failed in its block, as Hardhat's node does. Hardhat
// sends a fixed gas limit to that node, so no estimate fails, and its matchers take the revert's data from this error.

interface Request {
  readonly hash: Hex;
  /** Null unless the transaction has failed. */
  revertData: Hex | null;
}

/** @param send resolves when the transaction has been executed, if that happens soon */
function createReverts(send: (raw: Hex) => Promise<Hex>) {
  const requests = new Set<Request>();
  return {
    async send(raw: Hex): Promise<Hex> {
      const request: Request = { hash: keccak256(raw), revertData: null };
      requests.add(request);
      await send(raw).finally(() => requests.delete(request));
      if (request.revertData === null) return request.hash;
      const { code, message, data } = revertError(request.revertData);
      throw new RpcError(code, `${message} (transaction ${request.hash})`, data);
    },
    onDerived({ blocks, reverts }: Derived): void {
      const failed = new Set(
        blocks.flatMap(({ transactions }) => transactions.filter((tx) => !tx.success).map((tx) => tx.hash)),
      );
      for (const request of requests)
        if (failed.has(request.hash)) request.revertData = reverts.get(request.hash) ?? "0x";
    },
  };
}

/** The methods that make blocks and move the time. Each goes through the table's log (E14), so every tab derives the same chain. */
function timeTravelMethods({ chain }: Extended, submit: SubmitControl): Methods {
  const order = (type: Control["type"], amount: number) => submit({ type, amount });

  async function mineMany([blocks, interval]: readonly unknown[]): Promise<void> {
    const count = parseBlocks(blocks);
    if (count > 1 && parseAmount(interval ?? 0, "interval") > 0)
      throw invalidParams("an interval between blocks is not supported; use evm_increaseTime");
    await order("mine", count);
  }

  return {
    async evm_mine([given]) {
      const { timestamp, blocks } = isRecord(given) ? given : { timestamp: given, blocks: null };
      const count = parseBlocks(blocks);
      if (!isAbsent(timestamp)) await order("setNextTimestamp", parseAmount(timestamp, "timestamp"));
      await order("mine", count);
      return "0x0";
    },
    anvil_mine: mineMany,
    hardhat_mine: mineMany,
    async evm_increaseTime([seconds]) {
      await order("increaseTime", parseAmount(seconds, "seconds"));
      return Math.round(chain.steering().offsetMs / 1000);
    },
    evm_setNextBlockTimestamp: ([timestamp]) => order("setNextTimestamp", parseAmount(timestamp, "timestamp")),
  };
}

function parseBlocks(value: unknown): number {
  const count = parseAmount(value ?? 1, "blocks");
  if (count > OWED_BLOCKS_MAX) throw invalid("blocks", `at most ${OWED_BLOCKS_MAX}`);
  return count;
}

/** Clients send a JSON number, a quantity, or decimal digits. */
function parseAmount(value: unknown, name: string): number {
  const amount = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : parseCount(value, name);
  if (amount > TIMESTAMP_MAX) throw invalid(name, `a number of at most ${TIMESTAMP_MAX}`);
  return amount;
}

// A devnet's line for each transaction that its chain has executed or skipped, in the formats of lib/cli/log.ts.

type LogFormat = "text" | "json";

interface Entry {
  readonly msg: string;
  /** Of the transaction; absent for a call. */
  readonly hash?: Hex;
}

/** A contract chooses parts of a message, so it must not reach the terminal with line breaks or control characters. */
export function logLine({ msg: text, hash }: Entry, format: LogFormat, now: Date): string {
  const time = now.toISOString();
  const msg = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escaped);
  return format === "json"
    ? JSON.stringify({ level: "info", time, name: "devnet", hash, msg })
    : `${time} INFO  ${msg}`;
}

const escaped = (found: string): string =>
  ({ "\n": "\\n", "\t": "\\t" })[found] ?? `\\u{${found.codePointAt(0)?.toString(16)}}`;

/** @param consoleOf gives the lines of `console.log` for each transaction of a block */
export const entriesOf = (
  { blocks, skipped, reverts }: Derived,
  consoleOf: (block: EvmBlock) => readonly (readonly string[])[],
): Entry[] => [
  ...blocks.flatMap((block) => {
    const printed = consoleOf(block);
    return block.transactions.flatMap((tx, index) =>
      [`Block ${block.number}: ${summaryOf(tx, reverts.get(tx.hash))}`, ...(printed[index] ?? [])].map((msg) => ({
        msg,
        hash: tx.hash,
      })),
    );
  }),
  ...skipped.map(({ transaction: { hash }, reason }) => ({ msg: `Skipped ${hash}: ${SKIP_TEXTS[reason]}`, hash })),
];

function summaryOf({ raw, hash, from, success, gasUsed }: EvmTransaction, revertData: Hex | undefined): string {
  const { to, gas, nonce, deposit } = decodeFields(raw);
  const target = to === null ? `creates ${fromCreate({ from, nonce })}` : `to ${to}`;
  const minted = deposit ? `, deposit of ${deposit.mint} wei` : "";
  const summary = `${hash} from ${from} ${target}${minted}, ${gasUsed} gas`;
  if (success) return summary;
  if (revertData === undefined)
    return `${summary}, ${BigInt(gasUsed) === gas ? "failed and used all its gas" : "reverted"}`;
  const reason = revertReason(revertData);
  return `${summary}, reverted${reason === null ? ` with ${revertData}` : `: ${JSON.stringify(reason)}`}`;
}
