/**
 * The contracts of block 0: those that Osaka requires, and the CREATE2 deployer.
 * Another client's genesis needs them too, with these nonces.
 */
import type { Hex } from "ox/Hex";

/** One STOP. The chain has no beacon chain, so a request contract must return no requests. */
const NO_REQUESTS = "0x00";

export const SYSTEM_CONTRACTS: readonly { readonly address: Hex; readonly nonce: number; readonly code: Hex }[] = [
  // EIP-4788: the recent values of parentBeaconBlockRoot.
  {
    address: "0x000f3df6d732807ef1319fb7b8bb8522d0beac02",
    nonce: 1,
    code: "0x3373fffffffffffffffffffffffffffffffffffffffe14604d57602036146024575f5ffd5b5f35801560495762001fff810690815414603c575f5ffd5b62001fff01545f5260205ff35b5f5ffd5b62001fff42064281555f359062001fff015500",
  },
  // EIP-2935: the recent block hashes.
  {
    address: "0x0000f90827f1c53a10cb7a02335b175320002935",
    nonce: 1,
    code: "0x3373fffffffffffffffffffffffffffffffffffffffe14604657602036036042575f35600143038111604257611fff81430311604257611fff9006545f5260205ff35b5f5ffd5b5f35611fff60014303065500",
  },
  // EIP-7002: withdrawal requests.
  { address: "0x00000961ef480eb55e80d19ad83579a64c007002", nonce: 1, code: NO_REQUESTS },
  // EIP-7251: consolidation requests.
  { address: "0x0000bbddc7ce488642fb579f8b00f3a590007251", nonce: 1, code: NO_REQUESTS },
  // Foundry sends salted deployments to this address. Its usual creation has no chain ID, so E5 would skip it.
  {
    address: "0x4e59b44847b379578588920ca78fbf26c0b4956c",
    nonce: 1,
    code: "0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3",
  },
];
