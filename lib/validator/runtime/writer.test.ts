import { describe, expect, test } from "vitest";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import type { Slot, SlotMessage } from "@/lib/protocol/chain/votes";
import { slotOf } from "@/lib/protocol/chain/votes";
import { attestation, nullifyVote } from "@/lib/protocol/consensus/testing/testMessages";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import type { WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import type { SeatKeys } from "./messageVerifier";
import { createWriter } from "./writer";

type Write = Extract<NodeEffect, { type: "write" }>;

const NETWORK = hashOf<never>("network");
const voteOf = (round: number, seat = 1): Write => {
  const { type, height, reason } = nullifyVote(seat, { round });
  const asked = { type, height, round, seat, reason };
  return { type: "write", batch: {}, vote: asked, purpose: { type: "slot", asked } };
};
const plain = (voteFloor: number): Write => ({
  type: "write",
  batch: { voteFloor },
  vote: null,
  purpose: { type: "nothing" },
});
/** A final block that nobody waits for; the floor tells them apart. */
const background = (voteFloor: number): Write => ({ ...plain(voteFloor), purpose: { type: "background" } });
const submission = (request: number): Write => {
  const [id, tx] = [hashOf<never>(`tx ${request}`), txOf(`${request}`)];
  return {
    type: "write",
    batch: { pool: [{ id, tx }] },
    vote: null,
    purpose: { type: "submitted", taken: [{ request, at: 0, id, duplicate: false }] },
  };
};

/** A writer whose key and disk answer when the test lets them. */
function createBench() {
  const signing: (() => void)[] = [];
  const alarms: (() => void)[] = [];
  const delays: number[] = [];
  const cancelled: number[] = [];
  const disk: {
    readonly batch: WriteBatch;
    readonly resolve: (result: WriteResult) => void;
    readonly reject: (error: unknown) => void;
  }[] = [];
  const written: [Write, SlotMessage | null][] = [];
  const failed: [Write, unknown][] = [];
  const keys: SeatKeys = {
    signing: {
      publicKey: new Uint8Array(32),
      sign: (bytes) => new Promise((resolve) => signing.push(() => resolve(new Uint8Array(64).fill(bytes.length)))),
    } as SeatKeys["signing"],
    vrf: vrfKey(new Uint8Array(32)),
    vrfSecret: new Uint8Array(32),
  };
  const { write, stored } = createWriter({
    store: { write: (batch) => new Promise((resolve, reject) => disk.push({ batch, resolve, reject })) } as Store,
    keys,
    networkId: NETWORK,
    clock: {
      now: () => ({ monotonicMs: 1_000, wallMs: 0 }),
      schedule(delayMs, ring) {
        delays.push(delayMs);
        const number = alarms.push(ring);
        return () => cancelled.push(number);
      },
    },
    onWritten: (it, slot) => written.push([it, slot]),
    onFailed: (it, error) => failed.push([it, error]),
  });
  return { write, stored, signing, alarms, delays, cancelled, disk, written, failed };
}

async function settled(): Promise<void> {
  for (let i = 0; i < 20; i++) await Promise.resolve();
}

const result = (...slots: (SlotMessage | null)[]): WriteResult => ({ slots });
const slots = ({ batch }: { readonly batch: WriteBatch }): Slot[] => (batch.slots ?? []).map(slotOf);

describe("P16: a vote", () => {
  test("is signed before it is written, and gives way to a vote that is already stored for that round", async () => {
    const { write, signing, disk, written } = createBench();
    write(voteOf(0));
    await settled();
    expect(disk).toEqual([]);
    signing.shift()?.();
    await settled();
    expect(disk.map(slots)).toEqual([[{ height: 1, round: 0, kind: "resolve" }]]);
    expect(disk[0]?.batch.slots?.[0]?.signature).toHaveLength(64);
    expect(written).toEqual([]);
    const other = attestation(1, hashOf("theirs"), { round: 0 });
    disk[0]?.resolve(result(other));
    await settled();
    expect(written).toEqual([[voteOf(0), other]]);
  });

  test("is not overtaken by later writes while it is being signed", async () => {
    const { write, signing, disk, written } = createBench();
    write(voteOf(0));
    write(plain(7));
    write(voteOf(1));
    await settled();
    expect(disk).toEqual([]);
    for (let i = 0; i < 6; i++) {
      signing.shift()?.();
      await settled();
      disk.at(-1)?.resolve(result(null));
      await settled();
    }
    expect(disk.map(({ batch }) => batch.voteFloor ?? batch.slots?.[0]?.round)).toEqual([0, 7, 1]);
    expect(written.map(([it]) => it)).toEqual([voteOf(0), plain(7), voteOf(1)]);
  });

  test("whose write fails blocks the next write, which may depend on the vote", async () => {
    const { write, signing, disk, failed, written } = createBench();
    const error = new StorageError("failed", "the disk is gone");
    write(voteOf(0));
    write(plain(7));
    await settled();
    signing.shift()?.();
    await settled();
    disk[0]?.reject(error);
    await settled();
    expect(failed).toEqual([[voteOf(0), error]]);
    expect([disk.length, written]).toEqual([1, []]);
  });

  test("that cannot be signed is reported as a failed write", async () => {
    const failed: Write[] = [];
    const { write } = createWriter({
      store: {} as Store,
      keys: null,
      networkId: NETWORK,
      clock: { now: () => ({ monotonicMs: 0, wallMs: 0 }), schedule: () => () => {} },
      onWritten: () => expect.unreachable("nothing is written"),
      onFailed: (it) => failed.push(it),
    });
    write(voteOf(0));
    await settled();
    expect(failed).toEqual([voteOf(0)]);
  });
});

describe("P12: a final block whose write is deferred", () => {
  const floors = (disk: readonly { readonly batch: WriteBatch }[]) => disk.map(({ batch }) => batch.voteFloor);

  test("is written together with the next vote, ahead of that vote", async () => {
    const { write, signing, disk, written, cancelled } = createBench();
    write(background(7));
    write(voteOf(0));
    await settled();
    expect(disk).toEqual([]);
    signing.shift()?.();
    // The store joins what comes in one turn.
    while (disk.length === 0) await Promise.resolve();
    expect(floors(disk)).toEqual([7, undefined]);
    // Its own time must not hurry the next block.
    expect(cancelled).toEqual([1]);
    for (const { resolve } of disk) resolve(result(null));
    await settled();
    expect(written.map(([it]) => it)).toEqual([background(7), voteOf(0)]);
  });

  test("is written without a vote if none follows within 100 ms", async () => {
    const { write, alarms, delays, disk } = createBench();
    write(background(7));
    write(background(8));
    await settled();
    expect([delays, disk]).toEqual([[100], []]);
    alarms.shift()?.();
    await settled();
    expect(floors(disk)).toEqual([7, 8]);
  });

  test("is written at once when a read needs it, and the read waits for the write", async () => {
    const { write, stored, disk } = createBench();
    await stored();
    write(background(7));
    let isStored = false;
    const reading = stored().then(() => {
      isStored = true;
    });
    await settled();
    expect([floors(disk), isStored]).toEqual([[7], false]);
    disk[0]?.resolve(result());
    await reading;
    await stored();
  });

  test("reports a failed write once, and the vote that was written with the block is not sent", async () => {
    const { write, stored, signing, disk, written, failed } = createBench();
    const error = new StorageError("conflict", "another tab was quicker");
    write(background(7));
    write(voteOf(0));
    await settled();
    signing.shift()?.();
    await settled();
    disk[0]?.reject(error);
    disk[1]?.resolve(result(null));
    await settled();
    expect([failed, written]).toEqual([[[background(7), error]], []]);
    await stored();
  });
});

describe("P19: a submission", () => {
  test("is written at once, and a vote does not wait for it", async () => {
    const { write, alarms, disk, signing, written } = createBench();
    write(submission(1));
    expect([alarms.length, disk.length]).toEqual([0, 1]);
    write(voteOf(0));
    await settled();
    signing.shift()?.();
    await settled();
    expect(disk).toHaveLength(2);
    disk[0]?.resolve(result());
    await settled();
    expect(written).toEqual([[submission(1), null]]);
  });

  test("that a full disk refuses is reported as failed, and later writes continue", async () => {
    const { write, disk, signing, failed } = createBench();
    write(submission(1));
    disk[0]?.reject(new StorageError("quota", "full"));
    await settled();
    write(voteOf(0));
    await settled();
    expect([failed.map(([it]) => it), signing.length]).toEqual([[submission(1)], 1]);
  });
});
