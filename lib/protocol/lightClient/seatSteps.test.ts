/** Following a table of four through two changes of its validators, with real signatures. */
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { LogRoot, PublicKey } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { genesisTip, type Tip, tipOf } from "@/lib/protocol/chain/validity";
import { type VrfKey, vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { EMPTY_ROOT } from "@/lib/protocol/merkle/hasher";
import { verifyBlock } from "./block";
import { followSeats } from "./seatSteps";
import { afterStep, firstSet, setAt } from "./sets";
import { growingChain } from "./testing/growingChain";
import { certify, headerAfter, type RealTable, realTable, txOf } from "./testing/realChain";

const verifier = createVerifier();
const first = await realTable();

/** Seat 1 goes to somebody else, by a block that the present validators certify. */
async function replaced(now: RealTable, parent: Tip): Promise<{ step: SeatStep; tip: Tip; after: RealTable }> {
  const [signing, draw] = [await generateSigningKey(), vrfKey(vrfKeygen())];
  const newcomer = {
    signingKey: toHex(signing.publicKey) as PublicKey,
    vrfKey: toHex(draw.publicKey) as PublicKey,
    name: "eve",
  };
  const put = <T>(all: readonly T[], one: T): T[] => all.map((each, seat) => (seat === 1 ? one : each));
  const seats = put(now.table.validators, newcomer);
  const table = withSet(now.table, { from: parent.height + 2, seats });
  const plain = headerAfter(parent, now, { txIds: [], body: [], logRoot: toHex(EMPTY_ROOT) as LogRoot });
  const header = { ...plain, seatsAfter: table.setHash };
  const after = { ...now, table, keys: put<SigningKey>(now.keys, signing), draws: put<VrfKey>(now.draws, draw) };
  return {
    step: { header, certificate: await certify(now, header), seats },
    tip: tipOf(header, blockIdOf(header)),
    after,
  };
}

const one = await replaced(first, genesisTip(first.table));
const two = await replaced(one.after, one.tip);

const follow = (table: ChainConfig, steps: readonly SeatStep[]) => followSeats(table, steps, verifier);
const refused = { ok: false, error: expect.stringMatching(/^got /) };

describe("P30: the light client", () => {
  test("follows validator set changes that are each certified by the previous set", async () => {
    expect(await follow(first.table, [])).toEqual({ ok: true, value: first.table });
    expect(await follow(first.table, [one.step, two.step])).toEqual({ ok: true, value: two.after.table });
  });

  test("rejects a set change with the wrong signers or validators, and a skipped or repeated change", async () => {
    const byOthers = { ...two.step, certificate: await certify(first, two.step.header) };
    expect(await follow(first.table, [one.step, byOthers])).toEqual(refused);
    expect(await follow(first.table, [two.step])).toEqual(refused);
    expect(await follow(first.table, [{ ...one.step, seats: two.step.seats }])).toEqual(refused);
    expect(await follow(first.table, [one.step, one.step])).toEqual(refused);
  });
});

test("P40: each block of an amended table is valid by the parameters of its own height", async () => {
  const chain = await growingChain({ dedupWindow: 1_024 });
  await chain.add([txOf("a"), txOf("b")]);
  await chain.amend({ maxBlockTxs: 1, maxTxBytes: 100_000 });
  await chain.add([txOf("c".repeat(70_000))]);
  const known = await afterStep(firstSet(chain.table), present(chain.steps[0], "the amendment"), verifier);
  if (!known.ok) throw new Error(known.error);
  const areValid = (heightOf: (own: number) => number) =>
    Promise.all(
      chain.blocks.map((block, at) =>
        verifyBlock(block, setAt(known.value, heightOf(at + 1)), verifier, Date.now, () => {}),
      ),
    );
  expect(await areValid((own) => own)).toEqual([true, true, true]);
  expect(await areValid(() => 1)).toEqual([true, true, false]);
  expect(await areValid(() => 3)).toEqual([false, false, true]);
});
