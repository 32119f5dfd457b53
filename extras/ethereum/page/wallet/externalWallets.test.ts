import { expect, test } from "vitest";
import { walletChain } from "@/extras/ethereum/page/selectors/walletChain";
import { type ExternalWallet, obstacleOf, probeGateway, watchWallets, withKey } from "./externalWallets";

const provider = () => ({ request: async () => null });

test("the wallet list shows window.ethereum until a wallet announces itself (EIP-6963), and omits the page's own provider", () => {
  const [own, injected, announced] = [provider(), provider(), provider()];
  const page = Object.assign(new EventTarget(), { ethereum: injected });
  const told: (readonly ExternalWallet[])[] = [];
  watchWallets(page, own, (wallets) => told.push(wallets));
  const info = { uuid: "1", name: "Fox" };
  for (const detail of [null, { info, provider: 7 }, { info, provider: own }, { info, provider: announced }])
    page.dispatchEvent(new CustomEvent("eip6963:announceProvider", { detail }));
  expect(told).toEqual([
    [{ id: "injected", name: "your wallet", provider: injected }],
    [{ id: "1", name: "Fox", provider: announced }],
  ]);
});

test("a gateway that requires a key is offered to wallets with the key in its URL", async () => {
  const chain = walletChain({ origin: "https://table.example", code: "7QK4MZ2X", networkId: "ab", chainId: 1 });
  const gateway = async (url: unknown) =>
    new URL(String(url)).searchParams.get("key") === "a+b&c"
      ? Response.json({ result: "0x1" })
      : new Response(null, { status: 401 });
  const obstacleWith = async (key: string) =>
    obstacleOf(withKey(chain, key), await probeGateway(gateway, withKey(chain, key)), 1);
  expect(await obstacleWith("")).toContain("requires an API key");
  expect(await obstacleWith("wrong")).toContain("does not know this API key");
  expect(await obstacleWith("a+b&c")).toBeNull();
});

test.each([
  ["https://table.example", null],
  ["http://localhost:3000", null],
  ["http://table.example", expect.stringContaining("only an https or localhost URL")],
])("a wallet can add the chain only from an https or localhost origin (origin: %s)", (origin, obstacle) => {
  const chain = walletChain({ origin, code: "7QK4MZ2X", networkId: "ab", chainId: 1 });
  expect(obstacleOf(chain, { type: "serving" }, 1)).toEqual(obstacle);
});
