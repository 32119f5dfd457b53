/** ABIs for tests, from the notation of Solidity. */
import { from } from "ox/Abi";
import { type Abi, parseAbi } from "@/extras/ethereum/page/contracts/abi";

export function abiOf(...signatures: readonly string[]): Abi {
  const abi = parseAbi(from(signatures));
  if (!abi.ok) throw new Error(abi.error);
  return abi.value;
}
