/** What the tests of deposits share. */
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import type { Derived } from "@/extras/ethereum/chain/types";
import { SEATS } from "./testBridge";

export const [ALICE, BOB] = ACCOUNTS;
export const QUORUM = SEATS.slice(0, 3);
export const ETHER = 10n ** 18n;
export const hashesIn = ({ blocks }: Derived) =>
  blocks.flatMap(({ transactions }) => transactions.map(({ hash }) => hash));
