/** `replicate` of `roundtable/browser` in situations that an app cannot bring about. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { assert } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { createJoinedTable } from "@/lib/browser/table";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { Store } from "@/lib/validator/storage/store";
import { openHeadless } from "./headless";
import { generateKeyPair } from "./keys/keyFile";
import { pinnedTable } from "./testing/pinnedTable";

const PATIENCE = { timeout: 60_000 };

test("a move whose seat is removed while it waits is refused, and all keep the seat's earlier moves", async () => {
  const [home, server] = [testFolder(), await serveSignaling()];
  onTestFinished(() => void server.stop());
  const keys = Object.fromEntries(["ada", "ben", "cai", "dee", "eve"].map((name) => [name, generateKeyPair()]));
  const pinned = await pinnedTable(keys);
  async function enter(name: string) {
    const own = { name, identity: keys[name], folder: join(home, name), addresses: { isTcpOnly: true, peers: [] } };
    const opened = await openHeadless({ ...pinned, ...own, origin: server.url, watch: false, inOrder: true });
    assert(opened.ok, "the folder opens");
    const table = createJoinedTable(opened.value.session, server.url, () => undefined);
    onTestFinished(() => Promise.resolve(table.leave()).then(opened.value.close));
    void opened.value.session.start();
    const chat = table.replicate<string[], string>({
      initial: [],
      apply: (lines, { author, move }) => [...lines, `${author.name}: ${move}`],
    });
    return { ...opened.value, table, chat };
  }
  const [eve, ...others] = await Promise.all([enter("eve"), ...["ada", "ben", "cai", "dee"].map(enter)]);
  await eve.chat.send("seated");
  const key = eve.session.store.getState().self?.signingKey ?? "";
  eve.session.pause();
  const late = eve.chat.send("late").catch(({ code }) => code);
  await Promise.all(others.map(({ api }) => api.seats.remove(key)));
  for (const { table } of others) await vi.waitFor(() => expect(table.status().seats).toHaveLength(4), PATIENCE);
  eve.session.resume();
  expect(await late).toBe("no-seat");
  await others[0]?.chat.send("after");
  for (const { chat } of [eve, ...others])
    await vi.waitFor(() => expect(chat.state()).toEqual(["eve: seated", "ada: after"]), PATIENCE);
});

test("a move at a halted table is refused", async () => {
  const [folder, server, identity] = [testFolder(), await serveSignaling(), generateKeyPair()];
  onTestFinished(() => void server.stop());
  const own = { origin: server.url, watch: false, name: "ada", identity, folder, addresses: { isTcpOnly: true } };
  const options = { ...(await pinnedTable({ ada: identity })), ...own };
  let store: Store | undefined;
  const first = await openHeadless({ ...options, wrapStore: (opened) => (store = opened) });
  assert(first.ok, "the folder opens");
  void first.value.session.start();
  await vi.waitFor(() => expect(first.value.api.view().tip.height).toBeGreaterThan(0), PATIENCE);
  const signed = { type: "finality", height: 1, round: 0, signers: [0], signatures: [new Uint8Array(64)] } as const;
  const certificate = (digits: string): FinalityCertificate => ({ ...signed, blockId: digits.repeat(32) as BlockId });
  await store?.write({ fork: [certificate("aa"), certificate("bb")] });
  await first.value.close();

  const again = await openHeadless(options);
  assert(again.ok, "the folder opens");
  const table = createJoinedTable(again.value.session, server.url, () => undefined);
  onTestFinished(() => Promise.resolve(table.leave()).then(again.value.close));
  void again.value.session.start();
  await vi.waitFor(() => expect(table.status().stage).toBe("halted"), PATIENCE);
  await expect(table.replicate({ initial: 0, apply: () => 1 }).send(1)).rejects.toMatchObject({ code: "halted" });
  await expect(table.submit("pay")).rejects.toMatchObject({ code: "halted" });
});
