/** Completes the transaction of an `eth_sendTransaction` request with its nonce, gas and fees, and signs it. */
import { keccak256 } from "ox/Hash";
import { concat, type Hex } from "ox/Hex";
import { fromHex as encodeRlp } from "ox/Rlp";
import { sign } from "ox/Secp256k1";
import { rlpInteger as integer } from "@/extras/ethereum/chain/header";
import { parseCall } from "@/extras/ethereum/rpc/callFields";
import { invalidParams, refused } from "@/extras/ethereum/rpc/errors";
import { SUGGESTED_TIP } from "@/extras/ethereum/rpc/fees";
import { TRANSACTION_GAS_MAX } from "@/extras/ethereum/rpc/limits";
import { isAbsent, parseCount, parseQuantity, parseRecord } from "@/extras/ethereum/rpc/params";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { present } from "@/lib/base/assert";

type Item = Hex | readonly Item[];

/** @throws RpcError, also that of a failed estimate, which has the data of a revert */
export function signRequest({ chain, pool, methods }: Extended, request: unknown, privateKey: Hex): Hex {
  const { call, nonce } = parseCall(chain, request);
  const given = parseRecord(request, "transaction");
  const amount = (name: string) => (isAbsent(given[name]) ? null : parseQuantity(given[name], name));
  const wantedGas =
    amount("gas") ?? BigInt(String(present(methods.eth_estimateGas, "eth_estimateGas")([request, "pending"])));
  // Hardhat 2 sends its own network's block gas limit with every transaction, and means "enough".
  const gas = Math.min(Number(wantedGas), TRANSACTION_GAS_MAX, chain.params().gasLimit);
  const [price, feeCap] = [amount("gasPrice"), amount("maxFeePerGas")];
  const tip =
    price ?? amount("maxPriorityFeePerGas") ?? (feeCap !== null && feeCap < SUGGESTED_TIP ? feeCap : SUGGESTED_TIP);
  const maxFee = integer(price ?? feeCap ?? 2n * chain.nextBaseFee() + tip);
  const fees = [integer(tip), maxFee];
  const count = integer(nonce ?? pool.nextNonce(call.from));
  const action = [integer(gas), call.to ?? "0x", integer(call.value), call.data] as const;
  const accessList = call.accessList.map(({ address, storageKeys }) => [address, storageKeys]);
  const chainId = integer(chain.chainId);
  const implied = call.authorizations.length > 0 ? 4 : price === null ? 2 : isAbsent(given.accessList) ? 0 : 1;
  const type = isAbsent(given.type) ? implied : parseCount(given.type, "type");
  if (![0, 1, 2, 4].includes(type)) throw refused("transaction type not supported");
  if ((type !== 4 && implied === 4) || (type === 0 && accessList.length > 0))
    throw invalidParams(`the request has a list that a transaction of type ${type} cannot have`);
  if (type === 4) {
    const authorizations = call.authorizations.map(({ chainId, address, nonce, yParity, r, s }) => [
      ...[integer(chainId), address],
      ...[nonce, yParity, r, s].map(integer),
    ]);
    return signTyped("0x04", [chainId, count, ...fees, ...action, accessList, authorizations], privateKey);
  }
  if (type === 2) return signTyped("0x02", [chainId, count, ...fees, ...action, accessList], privateKey);
  const legacy = [count, maxFee, ...action];
  if (type === 1) return signTyped("0x01", [chainId, ...legacy, accessList], privateKey);
  // EIP-155
  const [yParity, ...point] = signatureOf(encodeRlp([...legacy, chainId, "0x", "0x"]), privateKey);
  return encodeRlp([...legacy, ...[yParity + 35n + 2n * BigInt(chain.chainId), ...point].map(integer)]);
}

/** EIP-2718 */
function signTyped(type: Hex, fields: readonly Item[], privateKey: Hex): Hex {
  const signature = signatureOf(concat(type, encodeRlp(fields)), privateKey);
  return concat(type, encodeRlp([...fields, ...signature.map(integer)]));
}

function signatureOf(encoded: Hex, privateKey: Hex): readonly [yParity: bigint, r: bigint, s: bigint] {
  const { yParity, r, s } = sign({ payload: keccak256(encoded), privateKey });
  return [BigInt(yParity), BigInt(r), BigInt(s)];
}
