/**
 * The floor of a block's cost: four pages without the product's code, whose workers send the messages, make the durable writes and
 * check the signatures of a block with 22 transactions, whose votes go through the proposer (P35).
 */
import type { BrowserContext, Page } from "playwright";
import type { JournalFile } from "@/lib/validator/storage/journal/journal";
import { openBareLinks } from "./bareLinks";

type Order =
  | { readonly type: "begin"; readonly seat: number }
  | { readonly type: "channel"; readonly channel: RTCDataChannel; readonly peer: number }
  | { readonly type: "run"; readonly blocks: number };

declare global {
  interface Window {
    /** Resolves when the page's worker has carried the order out. */
    orderWorker(order: Order): Promise<unknown>;
  }
}

/** A journal needs a secure origin. No request reaches the server. */
const PATH = "/bare-blocks";

/** Resolves to a function that makes that many blocks. */
export async function openBareBlocks(
  context: BrowserContext,
  url: string,
): Promise<(blocks: number) => Promise<unknown>> {
  async function prepare(page: Page, seat: number): Promise<void> {
    await page.route(url + PATH, (route) => route.fulfill({ contentType: "text/html", body: "<!doctype html>" }));
    await page.goto(url + PATH);
    // tsx wraps functions in a `__name` helper, which exists neither in the page nor in the worker.
    const helper = "globalThis.__name = (named) => named";
    await page.evaluate(`${helper}; undefined`);
    await page.evaluate(startWorker, `${helper}; (${serveOrders})(${createSeat})`);
    await page.evaluate((order) => window.orderWorker(order), { type: "begin", seat } as const);
  }
  const pages = await openBareLinks(context, 4, prepare);
  return (blocks) =>
    Promise.all(
      pages.map((page) => page.evaluate((order) => window.orderWorker(order), { type: "run", blocks } as const)),
    );
}

/** Runs inside the page. */
function startWorker(source: string): void {
  const worker = new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })));
  window.takeChannel = (channel, peer) => worker.postMessage({ type: "channel", channel, peer }, [channel]);
  window.orderWorker = (order) =>
    new Promise((resolve, reject) => {
      worker.onmessage = resolve;
      worker.onerror = ({ message }) => reject(new Error(message));
      worker.postMessage(order);
    });
}

/** Runs inside the worker. */
function serveOrders(create: typeof createSeat): void {
  let seat: Awaited<ReturnType<typeof createSeat>> | undefined;
  globalThis.onmessage = async ({ data: order }: MessageEvent<Order>) => {
    if (order.type === "channel") return seat?.link(order.peer, order.channel);
    if (order.type === "begin") seat = await create(order.seat);
    else for (let block = 0; block < order.blocks; block++) await seat?.makeBlock();
    postMessage(null);
  };
}

/** Runs inside the worker. The sizes are in bytes. */
async function createSeat(own: number) {
  const [BATCH, PROPOSAL, ATTESTATION, ATTESTED, FINALITY, FINAL, COMMITMENT, KINDS] = [0, 1, 2, 3, 4, 5, 6, 8];
  const channels = new Map<number, RTCDataChannel>();
  const arrived = new Map<number, number>();
  const handle = await (await navigator.storage.getDirectory()).getFileHandle(`seat ${own}`, { create: true });
  const file = await (
    handle as typeof handle & { createSyncAccessHandle(): Promise<JournalFile> }
  ).createSyncAccessHandle();
  const keys = (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])) as CryptoKeyPair;
  const text = new Uint8Array(120);
  const sign = () => crypto.subtle.sign("Ed25519", keys.privateKey, text);
  const signature = await sign();
  let [height, written] = [0, 0];
  let wake = (): void => {};

  function store(bytes: number): void {
    written = (written + file.write(new Uint8Array(bytes), { at: written })) % 2 ** 21;
    file.flush();
  }
  function send(kind: number, bytes: number, to?: number): void {
    const message = new Uint32Array(bytes / 4).fill(KINDS * height + kind, 0, 1);
    for (const [peer, channel] of channels) if ((to ?? peer) === peer) channel.send(message);
  }
  async function receive(kind: number, count: number, signatures: number): Promise<void> {
    while ((arrived.get(KINDS * height + kind) ?? 0) < count) await new Promise<void>((resolve) => (wake = resolve));
    for (let each = 0; each < signatures; each++)
      await crypto.subtle.verify("Ed25519", keys.publicKey, signature, text);
  }
  async function propose(): Promise<void> {
    await receive(BATCH, 3, 0);
    await Promise.all([sign(), sign()]);
    store(11_000);
    send(PROPOSAL, 1_100);
    await receive(ATTESTATION, 2, 2);
    await Promise.all([sign(), sign()]);
    store(5_500);
    send(ATTESTED, 260);
    send(COMMITMENT, 160);
    await receive(FINALITY, 2, 2);
    send(FINAL, 260);
  }
  async function vote(proposer: number): Promise<void> {
    for (const [heard, cast, bytes] of [
      [PROPOSAL, ATTESTATION, 11_000],
      [ATTESTED, FINALITY, 5_500],
    ] as const) {
      await receive(heard, 1, 2);
      await sign();
      store(bytes);
      send(cast, 120, proposer);
    }
    await receive(COMMITMENT, 1, 1);
    await receive(FINAL, 1, 2);
  }
  return {
    link(peer: number, channel: RTCDataChannel): void {
      channels.set(peer, Object.assign(channel, { binaryType: "arraybuffer" }));
      channel.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
        const [key = 0] = new Uint32Array(data);
        arrived.set(key, (arrived.get(key) ?? 0) + 1);
        wake();
      };
    },
    async makeBlock(): Promise<void> {
      store(1_500);
      send(BATCH, 1_500);
      await (height % 4 === own ? propose() : vote(height % 4));
      height++;
    },
  };
}
