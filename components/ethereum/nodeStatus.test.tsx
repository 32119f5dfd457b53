import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { startingState } from "@/lib/page/state/ethereum/fullNode";
import type { EthereumState } from "@/lib/page/state/ethereum/node";
import { StateLine } from "./nodeStatus";

const PEER = { session: "a", name: "Ben", seat: 1, number: 3, stateRoot: "0x02" } as const;
const TABLE = {
  n: 4,
  f: 1,
  q: 3,
  validators: ["Ada", "Ben", "Cai", "Dee"].map((name) => ({ name, signingKey: name })),
};
const LIVE: EthereumState = {
  ...startingState(1),
  status: "live",
  head: { number: 3, hash: "0x01", stateRoot: "0x02", tableHeight: 3 },
  peers: [{ ...PEER, verdict: "equal" }],
};

test.each<readonly [string, Partial<EthereumState>, readonly string[]]>([
  ["equal roots", {}, []],
  ["a different root", { peers: [{ ...PEER, verdict: "different" }] }, ["The tabs disagree"]],
  ["a failed node", { status: "failed", detail: "The node has stopped.", head: null }, ["The node has stopped."]],
  ["a seat with another state", { differing: ["Ben"] }, ["Ben (seat 1) has signed another state"]],
  ["more such seats than the table tolerates", { differing: ["Ada", "Ben"] }, ["Do not rely"]],
  ["a former seat with another state", { differing: ["Eve"] }, []],
  ["the tab's own wrong state", { divergedAt: 7 }, ["at table block #7"]],
  ["a frozen portal", { hasEnded: true }, ["This chain has ended"]],
  ["a restart", { status: "starting", detail: "The tab is restarting it." }, []],
])("the alerts for %s", (_, changes, alerts) => {
  const html = renderToStaticMarkup(
    <StateLine {...LIVE} {...changes} hasCertificates={!changes.peers} table={TABLE} />,
  );
  expect(html.match(/role="alert".*?<\/p>/g) ?? []).toEqual(alerts.map((text) => expect.stringContaining(text)));
});
