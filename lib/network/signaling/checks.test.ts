/** P25: acknowledgements and signed geneses prove themselves; one wrong signature and they do not. */
import { beforeAll, describe, expect, test } from "vitest";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createSignalChecks } from "./checks";
import { createPerson, foundTable, type Person } from "./testing/fixtures";

const checks = createSignalChecks(crypto.subtle);

let people: Person[];
let record: SignedGenesis;
let networkId: string;

beforeAll(async () => {
  people = await Promise.all(["Ada", "Ben", "Cai"].map(createPerson));
  ({ record, networkId } = await foundTable("ABCD2345", { params: PRESETS.live, genesisTimeMs: 7 }, people));
});

describe("P25: a signed genesis", () => {
  test("verifies, and yields its network ID", async () => {
    expect(await checks.record(record)).toEqual({ ok: true, value: { record, networkId } });
  });

  test.each<[string, () => SignedGenesis]>([
    ["a changed attempt number", () => ({ ...record, attempt: 1 })],
    ["another genesis", () => ({ ...record, genesis: { ...record.genesis, genesisTimeMs: 8 } })],
    ["one signature missing", () => ({ ...record, acknowledgements: record.acknowledgements.slice(1) })],
    ["signatures in another order", () => ({ ...record, acknowledgements: record.acknowledgements.toReversed() })],
    ["no validators", () => ({ ...record, genesis: { ...record.genesis, validators: [] }, acknowledgements: [] })],
  ])("with %s is rejected", async (_what, change) => {
    expect(await checks.record(change())).toMatchObject({ ok: false, error: { code: "bad-record" } });
  });
});

test("P25: a validator's genesis signature fails verification if the attempt number, network ID or signer's key is changed", async () => {
  const [ada, ben] = people as [Person, Person];
  const acknowledgement = await ada.acknowledge({ attempt: 3, genesis: record.genesis });
  expect(await checks.acknowledgement(acknowledgement)).toMatchObject({ ok: true });
  const changes = [{ attempt: 4 }, { seatKey: ben.seatKey }, { networkId: "00".repeat(32) as NetworkId }];
  for (const change of changes) {
    const verdict = await checks.acknowledgement({ ...acknowledgement, ...change });
    expect(verdict).toMatchObject({ ok: false, error: { code: "bad-signature" } });
  }
});
