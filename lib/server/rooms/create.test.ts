/** The kind of table that `POST /api/rooms` creates. */
import { expect, test } from "vitest";
import type { RoomSnapshot } from "@/lib/network/signaling/messages";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { startServer } from "@/lib/server/testing/serverFixtures";

const { rules, ...evm } = defaultEvm();

async function paramsOf(request: Readonly<Record<string, unknown>>) {
  const server = startServer();
  const { code } = await server.room(request);
  return (await server.tell<RoomSnapshot>("room", undefined, { code })).params;
}

test.each([{}, { version: 3 }, { params: { maxTxBytes: 4_096, sealedMax: 0 } }])(
  "P1: the request %j creates a table of genesis version 3",
  async (request) => {
    const params = await paramsOf(request);
    expect(params).toMatchObject({ maxLogSize: Number.MAX_SAFE_INTEGER, dedupWindow: 2 ** 22, awayMs: 600_000 });
    expect(params).not.toHaveProperty("sealedMax");
  },
);

test.each([true, false])(
  "a chain without `rules` gets the second rules and their defaults (faucet: %s)",
  async (faucet) => {
    const params = await paramsOf({ params: { evm: { ...evm, faucet } } });
    expect(params).toMatchObject({ dedupWindow: 2 ** 15, evm: { rules: { ...rules, keyless: faucet } } });
    expect(params).toEqual(await paramsOf({ params: { evm: { ...evm, faucet, rules: {} } } }));
  },
);

test("a chain that settles on a Layer 1 gets version 2 of the portal", async () => {
  const l1 = { chainId: 900, deadlineSeconds: 60 };
  const params = await paramsOf({ params: { maxTxBytes: EVM_MAX_TX_BYTES, evm: { ...evm, faucet: false, l1 } } });
  expect(params.evm?.l1).toEqual({ ...l1, portal: 2 });
});

test.each([
  [{ version: 2 }, "body.version: want no such field"],
  [{ params: { maxLogSize: 40 } }, "got maxLogSize 40, want none"],
  [{ params: { maxTxBytes: 4_095 } }, "got maxTxBytes 4095, want at least 4096"],
  [{ params: { maxDriftMs: 60_001, evm } }, "got maxDriftMs 60001, want at most 60000"],
])("the request %j is refused", async (request, detail) => {
  await expect(paramsOf(request)).rejects.toThrow(detail);
});
