/** The message passer, which the first state of a chain with an L1 has. Its `sentMessages` is storage slot 0. */
import { ABI, CODE } from "./compiledPasser";

export const PASSER = { address: "0x4200000000000000000000000000000000000016", code: CODE, abi: ABI } as const;
