import { keccak256 } from "ox/Hash";
import { expect, test } from "vitest";
import { chainIdOf } from "./chainId";
import { baseFeeAfter, encodeHeader, FIXED_HEADER } from "./header";

test("E7: the header of block 23,094,898 of Ethereum's mainnet (Prague) has its known hash", () => {
  const encoded = encodeHeader(
    {
      parentHash: "0x37b527c98c86436f292d4e19fac3aba6d8c7768684ea972f50adc305fd9a1475",
      coinbase: "0x4838b106fce9647bdf1e7877bf73ce8b0bad5f97",
      stateRoot: "0x5159c56472adff9a760275ac63524a71f5645ede822a5547dd9ad333586d5157",
      transactionsRoot: "0xfb0b9f5b28bc927db98d82e18070d2b17434c31bd2773c5dd699e96fa76a34cd",
      receiptsRoot: "0x2abab67c41b350435eb34f9dc0478dd7d262f35544cecf62a85af2da075bd38d",
      logsBloom:
        "0xbf7bf1afcf57ea95fbb5c6fd8db37db9dbffec27cfc6a39b3417e7786defd7e3d6fd577ecddd5676eee8bf79df8faddcefa7e169def77f7e7d6dbbfd1dfef9aebd9e707b4c4ed979fda2cdeeb96b3bfed5d5fabb68ff9e7f2dfb075eff643a93feebbc07877f0dff66fedf4ede0fbcfbf56f98a1626eaed77ed4e6be388f162f9b2deeff1eefa93bdacbf3fbbd7b6757cddb7ae5b3f9b7af9c3bbff7e7f6ddef9f2dff7f17997ea6867675c29fcbe6bf725efbffe1507589bfd47a3bf7b6f5dfde50776fd94fe772d2c7b6b58baf554de55c176f27efa6fdcff7f17689bafa7f7c7bf4fd5fb9b05c2f4ed785f17ac9779feeaf1f5bbdadfc42ebad367fdcf7ad",
      withdrawalsRoot: "0x531480435633d56a52433b33f41ac9322f51a2df3364c4c112236fc6ac583118",
      number: 0x1606672,
      gasLimit: 0x2aca2c9,
      gasUsed: 0x1c06043,
      timestamp: 0x6895a93f,
      prevRandao: "0x7e53d2d6772895d024eb00da80213aec81fb4a15bec34a5a39403ad6162274af",
      baseFeePerGas: 0x126f2347n,
      parentBeaconBlockRoot: "0xd9ef51c8f4155f238ba66df0d35a4d0a6bb043c0dacb5c5dbd5a231bbd4c8a01",
    },
    {
      ...FIXED_HEADER,
      extraData: "0x546974616e2028746974616e6275696c6465722e78797a29",
      blobGasUsed: "0x100000",
    },
  );
  expect(keccak256(encoded)).toBe("0xe6064637def8a5a9a90c8a666005975e4a6c46acf8af57e1f2adb20dfced133a");
});

test.each([
  ["is unchanged after a block that uses exactly the gas target", 1_000_000_000n, 15_000_000, 1_000_000_000n],
  ["rises by an eighth after a full block", 1_000_000_000n, 30_000_000, 1_125_000_000n],
  ["falls by an eighth after an empty block", 1_000_000_000n, 0, 875_000_000n],
  ["falls by a rounded-down amount after a block just below the gas target", 1_000_000_000n, 14_999_999, 999_999_992n],
  ["rises by at least 1 wei after a block above the gas target", 7n, 15_000_001, 8n],
  ["does not fall below 7 wei", 7n, 0, 7n],
  ["does not rise above 64 bits", 2n ** 64n - 2n, 30_000_000, 2n ** 64n - 1n],
])("E8: the base fee %s", (_story, baseFeePerGas, gasUsed, next) => {
  expect(baseFeeAfter({ baseFeePerGas, gasLimit: 30_000_000, gasUsed })).toBe(next);
});

test.each([
  ["00000001", 0x8000_0001],
  ["12345678", 0x9234_5678],
  ["ffffffff", 0xffff_ffff],
])("E1: a network ID that starts with %s gives the chain ID %i", (start, chainId) => {
  expect(chainIdOf(start.padEnd(64, "a"), {})).toBe(chainId);
});
