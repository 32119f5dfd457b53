import { join } from "node:path";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { foundingSet } from "@/lib/validator/machine/boot";
import { seatSteps } from "@/lib/validator/runtime/proofs";
import { createAgedChain } from "@/lib/validator/runtime/testing/agedChain";
import { foundTable, keysOf } from "@/lib/validator/runtime/testing/testNetwork";
import { createSqliteSeat, openSqliteSeat } from "./sqliteSeat";

test("P22: a node that skipped old blocks keeps a validator set change from those blocks across a restart, and can serve it", async () => {
  const folder = testFolder();
  const keys = await Promise.all([0, 1, 2, 3, 4].map(keysOf));
  const { table, signedGenesis } = await foundTable(keys.slice(0, 4), unboundedParams(PRESETS.fast));
  const chain = createAgedChain(table, keys);
  const change = present((await chain.replace(3, present(keys[4], "keys"))).final, "a change");
  const { header, certificate } = present(change.blocks[0], "its block");
  const set = present(change.set, "its set");
  const steps = [{ header, certificate: present(certificate, "its certificate"), seats: set.seats }];
  const anchor = present((await chain.startAt(50, 5_000)).final, "an anchor");

  const path = join(folder, "seat.db");
  const secret = new Uint8Array(32);
  const signingKey = { type: "raw", secretKey: secret } as const;
  const identity = {
    roomCode: "7K3QX9AB",
    signingKey,
    vrfSecret: secret,
    purpose: "observer",
    createdAtMs: 0,
  } as const;
  const first = await createSqliteSeat(path, identity);
  await first.write({ signedGenesis, final: { ...anchor, steps } });
  first.close();
  await first.closed();

  const store = await openSqliteSeat(path);
  const { sets, kept } = await store.boot();
  const served = await seatSteps(store, [foundingSet(table), ...sets], 1);
  store.close();
  await store.closed();
  expect([sets, kept, served]).toEqual([[set], { height: 51, logIndex: 5_000 }, steps]);
});
