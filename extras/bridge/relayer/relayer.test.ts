import { encodeResult, fromAbi } from "ox/AbiFunction";
import { fromNumber } from "ox/Hex";
import { expect, test } from "vitest";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";
import { type RelayerStatus, startRelayer } from "./relayer";

const WEEK_SECONDS = 604_800;

test.each([
  ["no fault if a deposit has waited 20 minutes of its one-week deadline", 1_200, WEEK_SECONDS, 0n, undefined],
  ["a stall if a deposit has waited an hour of its one-week deadline", 3_600, WEEK_SECONDS, 0n, "stalled"],
  ["a stall if a deposit has waited 400 s of its 600 s deadline", 400, 600, 0n, "stalled"],
  ["an L2 fault if the L1 contract has an output that the L2 has not produced", 0, 600, 3n, "l2"],
])("the relayer reports %s", async (_, waitedSeconds, deadlineSeconds, output, reason) => {
  const freezeAt = BigInt(Math.floor(Date.now() / 1_000) - waitedSeconds + deadlineSeconds);
  const portal = [output, 0n, 0n, 1n, freezeAt, false, fromNumber(0, { size: 32 })] as const;
  const results: Readonly<Record<string, string>> = {
    eth_chainId: "0x5",
    eth_blockNumber: "0x1",
    eth_getBalance: "0x1",
    eth_call: encodeResult(fromAbi(PORTAL_ABI, "status"), portal, { as: "Array" }),
  };
  const status = await new Promise<RelayerStatus>((resolve) => {
    const relayer = startRelayer({
      l1: async (method) => results[method],
      l2: async () => ({
        l1ChainId: 5,
        deadlineSeconds,
        portal: fromNumber(1, { size: 20 }),
        executed: 0,
        certified: [],
      }),
      privateKey: fromNumber(7, { size: 32 }),
      onStatus: (first) => void relayer.close().then(() => resolve(first)),
    });
  });
  expect(status.error?.reason).toBe(reason);
});
