/** A chain with a Layer 1 on the real engine, whose seats send exactly the messages that a test names. */
import type { Hex } from "ox/Hex";
import { withSettlement } from "@/extras/bridge/chain/settlement";
import type { Deposit } from "@/extras/bridge/format/deposit";
import { encodeMessage } from "@/extras/bridge/format/messages";
import { outputDigest } from "@/extras/bridge/format/output";
import { hashOfWords } from "@/extras/bridge/format/parts";
import type { PortalReading } from "@/extras/bridge/format/view";
import { createStateSigner } from "@/extras/ethereum/certificates/signatures";
import { openChain } from "@/extras/ethereum/chain/chain";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { ACCOUNTS, secondRules, tableBlock, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { TableBlock } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { bindingOf, seatKeyOf } from "@/extras/ethereum/executor/testing/testTable";
import { present } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { EvmRules } from "@/lib/protocol/chain/evmParams";
import { taggedHash } from "@/lib/protocol/crypto/hash";

export const SEATS = ["a", "b", "c", "d"];
export const NO_READING: PortalReading = { outputNumber: 0, l2BlockNumber: 0, isFrozen: false, first: 0, deposits: [] };

export const secretOf = (name: string): Bytes => taggedHash(`bridge key ${name}`);
export const signerOf = (name: string) => createStateSigner(`0x${toHex(secretOf(name))}`);

/** One ether for the first test account. */
export const depositAt = (index: number, fields: Partial<Deposit> = {}): Deposit => ({
  ...{ sourceHash: hashOfWords(index), from: ACCOUNTS[0].address, to: ACCOUNTS[0].address },
  ...{ mint: 10n ** 18n, value: 10n ** 18n, gasLimit: 100_000, data: "0x" },
  ...fields,
});

export async function createTestBridge(rules: Partial<EvmRules> = {}, storage = createMemoryStorage()) {
  const engine = await loadEngine();
  const l1 = { chainId: 900, deadlineSeconds: 60 };
  const plain = testGenesis({ ...secondRules({ idleSeconds: 0, ...rules }), faucet: false, accounts: [], l1 });
  const genesis = withSettlement({ ...plain, signingKeys: SEATS.map(seatKeyOf) }, engine);
  const { networkId } = genesis;
  const chain = openChain(engine, storage, genesis);
  const view = () => present(chain.bridge(), "the bridge");
  const order = (payloads: readonly Bytes[] = [], fields: Partial<TableBlock> = {}) =>
    chain.append([{ ...tableBlock(chain.tableHeight() + 1, payloads), ...fields }]);
  return {
    ...{ genesis, chain, storage, view, order },
    balance: (address: Hex) =>
      engine.account(present(chain.stateAt(chain.head().number), "the newest state"), address).balance,
    seat: (names: readonly string[]) =>
      order([], { seats: { from: chain.tableHeight() + 2, signingKeys: names.map(seatKeyOf) } }),
    /** @param key whose bridge key the seat claims */
    binding: (name: string, key = name, address = signerOf(key).address) =>
      encodeMessage(networkId, { type: "binding", ...bindingOf(name, networkId, address) }, signerOf(key).sign),
    report: (name: string, fields: Partial<PortalReading & { tableHeight: number }>) =>
      encodeMessage(
        networkId,
        { type: "report", tableHeight: chain.tableHeight(), ...NO_READING, ...fields },
        signerOf(name).sign,
      ),
    vote(name: string, output = present(view().open, "an open output").output) {
      const digest = outputDigest({ chainId: l1.chainId, portal: present(view().portal, "the portal") }, output);
      return encodeMessage(networkId, { type: "vote", number: output.number }, () => signerOf(name).sign(digest));
    },
  };
}

/** All seats are bound, and the first output is certified. */
export async function createBoundBridge(rules: Partial<EvmRules> = {}) {
  const bridge = await createTestBridge(rules);
  bridge.order(SEATS.map((name) => bridge.binding(name)));
  bridge.order(SEATS.map((name) => bridge.vote(name)));
  return bridge;
}
