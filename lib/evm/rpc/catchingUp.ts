/** What a chain may answer before it has the table's newest block. Its nonces, balances and missing receipts would mislead. */
import { unavailable } from "./errors";

const TIMELESS =
  /^(eth_(chainId|syncing|accounts|unsubscribe|uninstallFilter)|net_(version|listening)|web3_clientVersion|roundtable_get(Certificate|Pieces))$/;

export const needsNewestBlock = (method: string): boolean => !TIMELESS.test(method);

export const catchingUp = () => unavailable("the Ethereum chain is starting or catching up; try again later");
