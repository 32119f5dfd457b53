/** P40, P41, P43: contract checks for amended parameters, the operator's requests, and the revival of a stuck table. */
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import { stepOf } from "@/lib/protocol/chain/seatStep";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { StoredRequests } from "@/lib/validator/records/requests";
import { beforeAndAfterCrash, check } from "./check";
import { same } from "./expect";
import { genesisWithWindow, setAfter, unboundedBlock } from "./prunedSamples";
import { attestation, bytesOf, finalityVote, finalOf, sampleBlock } from "./samples";

const key = toHex(bytesOf("key")) as PublicKey;
const blockId = toHex(bytesOf("block")) as BlockId;

export const SAMPLE_REQUESTS: StoredRequests = {
  setFrom: 7,
  items: (
    [
      { type: "vouch", key, scope: "any" },
      { type: "leave", successor: null },
      { type: "motion", motion: { type: "amend", amendment: { values: [{ name: "roundMs", value: 900 }], keys: [] } } },
      {
        type: "revive",
        report: {
          nonce: 5,
          tipId: blockId,
          without: [],
          round: 1,
          vote: { round: 0, blockId, hasBlock: true },
          isLost: false,
        },
        promised: null,
      },
    ] as const
  ).map((request) => ({ request, expiresAtMs: 1_700_000_000_000 })),
};

export const SAMPLE_PROMISE: Revival = { height: 1, round: 3, finalRound: 0, isOpen: false, wasLost: true };
const OPENED = { ...SAMPLE_PROMISE, isOpen: true };

export const SAMPLE_PARAMS = { ...genesisWithWindow(1_024).genesis.params, maxBlockTxs: 77, readers: [key] };

export const requestChecks = [
  check("keeps the operator's most recently written requests", async ({ store, crash }) => {
    await store.write({ requests: { setFrom: 1, items: [] } });
    await store.write({ requests: SAMPLE_REQUESTS });
    const reopened = await beforeAndAfterCrash(store, crash, async (reader) =>
      same((await reader.boot()).requests, SAMPLE_REQUESTS, "the requests"),
    );
    await reopened.write({ requests: { setFrom: 7, items: [] } });
    same((await (await crash()).boot()).requests?.items, [], "the requests after a withdrawal");
  }),

  check("that may have lost votes still refuses to vote while a revival is only promised", async ({ store, crash }) => {
    await store.write({ voteFloor: 4, forgot: true });
    await store.write({ revival: SAMPLE_PROMISE, requests: SAMPLE_REQUESTS });
    await beforeAndAfterCrash(store, crash, async (reader) => {
      const { revival, requests, voteFloor, intact } = await reader.boot();
      same([revival, requests, voteFloor, intact], [SAMPLE_PROMISE, SAMPLE_REQUESTS, 4, false], "the image");
      same((await reader.write({ slots: [attestation(1, 3, "a")] })).slots, [null], "a vote");
    });
  }),

  ...["after", "in the same turn as"].map((when) =>
    check(`accepts a vote at a formerly blocked height ${when} the start of a revival`, async ({ store, crash }) => {
      const vote = attestation(1, 3, "a");
      const writes = [{ voteFloor: 4, forgot: true }, { revival: OPENED }, { slots: [vote] }];
      if (when === "after") for (const batch of writes) await store.write(batch);
      else await Promise.all(writes.map((batch) => store.write(batch)));
      await beforeAndAfterCrash(store, crash, async (reader) => {
        const { revival, voteFloor, intact, slots } = await reader.boot();
        same([revival, voteFloor, intact, slots], [OPENED, 1, true, [vote]], "the image");
        same((await reader.write({ slots: [attestation(1, 3, "b")] })).slots, [vote], "a second vote in the slot");
      });
    }),
  ),

  check("keeps its earlier votes when the table is revived", async ({ store, crash }) => {
    const vote = finalityVote(1, 0, "a");
    await store.write({ slots: [vote] });
    await store.write({ revival: OPENED });
    same((await (await crash()).boot()).slots, [vote], "the slots");
  }),

  check("does not unblock voting for the revival of a height that is already final", async ({ store, crash }) => {
    await store.write({
      final: { blocks: [finalOf(sampleBlock(null, ["a"]))], tiles: [] },
      voteFloor: 9,
      forgot: true,
    });
    await store.write({ revival: OPENED });
    const { voteFloor, intact } = await (await crash()).boot();
    same([voteFloor, intact], [9, false], "floor and mark");
  }),

  check("keeps amended parameters, even those of an amendment in blocks that it skipped", async ({ store, crash }) => {
    const first = unboundedBlock(undefined, ["a"]);
    const skipped = unboundedBlock(first, [], { heights: 2, entries: 0 });
    const anchor = unboundedBlock(skipped, [], { heights: 2, entries: 0 });
    const set = { ...setAfter(first), params: SAMPLE_PARAMS };
    const later = { ...setAfter(skipped), params: { ...SAMPLE_PARAMS, roundMs: 900 } };
    await store.write({ signedGenesis: genesisWithWindow(4), final: { blocks: [first], tiles: [], set } });
    const steps = [stepOf(skipped.header, present(skipped.certificate, "a certificate"), later)];
    await store.write({ final: { blocks: [anchor], tiles: [], anchor: true, steps } });
    await beforeAndAfterCrash(store, crash, async (reader) =>
      same((await reader.boot()).sets, [set, later], "the sets"),
    );
  }),
];
