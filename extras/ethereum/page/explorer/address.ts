/** Ethereum addresses as text. */
import { checksum } from "ox/Address";

/** In the mixed case of EIP-55, as wallets display it. */
export const formatAddress = (address: string): string => checksum(address.toLowerCase());
