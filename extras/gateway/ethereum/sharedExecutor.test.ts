import { expect, test } from "vitest";
import { NO_LINK } from "@/extras/gateway/testing/noLink";
import { createTableLink } from "@/lib/validator/session/tableLink";
import { linksOf, NO_FACTS } from "./links";
import { offerLinks, receiveLinks, type ToExecutor } from "./sharedExecutor";

test("E17: a devnet's shared EVM executor gets a validator's peer list and peer messages, but no update for each new block", () => {
  const validator = createTableLink(() => undefined);
  const gateway = receiveLinks(1, () => undefined);
  const sent: ToExecutor["type"][] = [];
  offerLinks([{ ...validator.link, session: () => "alfa" }], (message) => {
    sent.push(message.type);
    gateway.take(JSON.parse(JSON.stringify(message)));
  });
  const table = { observer: { link: { ...NO_LINK, session: () => "gateway" } } };
  const [, link] = linksOf(table as never, {} as never, gateway.links);
  const heard: unknown[] = [];
  link?.onFacts(({ peers }) => heard.push(peers));
  link?.onMessage((peer, bytes) => heard.push({ peer, bytes }));

  const [peers, bytes] = [["gateway", "tab"], Uint8Array.of(0, 255)];
  for (const height of [1, 2, 3])
    validator.take({ type: "tableFacts", facts: { ...NO_FACTS, peers, tip: { ...NO_FACTS.tip, height } } });
  expect(sent).toEqual(["facts"]);
  for (const peer of peers) validator.take({ type: "fromExecutor", peer, bytes });
  gateway.take({ type: "ended" });
  expect(heard).toEqual([[], ["tab"], { peer: "tab", bytes }, []]);
});
