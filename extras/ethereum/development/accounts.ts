/** The methods with which a devnet signs for its public accounts. */

import { fromString, type Hex } from "ox/Hex";
import { getSignPayload as messageHash } from "ox/PersonalMessage";
import { sign } from "ox/Secp256k1";
import { toHex } from "ox/Signature";
import { refuseIfEnded } from "@/extras/ethereum/rpc/ended";
import { refused } from "@/extras/ethereum/rpc/errors";
import { invalid, type Methods, parseAddress, parseData, parseRecord } from "@/extras/ethereum/rpc/params";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { typedDataHash, typedDataSchema } from "@/extras/ethereum/signing/typedData";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { DEVELOPMENT_ACCOUNTS } from "./keys";
import { signRequest } from "./signRequest";

const KEYS = new Map(DEVELOPMENT_ACCOUNTS.map(({ address, privateKey }) => [address.toLowerCase(), privateKey]));

export function accountMethods(server: Extended, send: (raw: Hex) => Promise<Hex>): Methods {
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
