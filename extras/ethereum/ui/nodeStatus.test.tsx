import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { startingState } from "@/extras/ethereum/page/fullNode";
import type { EthereumState } from "@/extras/ethereum/page/node";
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
  ["shows no alert if the peers have the same state root", {}, []],
  [
    "shows an alert if a peer has a different state root",
    { peers: [{ ...PEER, verdict: "different" }] },
    ["The tabs disagree"],
  ],
  [
    "shows an alert if the node has failed",
    { status: "failed", detail: "The node has stopped.", head: null },
    ["The node has stopped."],
  ],
  [
    "names a validator that has signed a different state",
    { differing: ["Ben"] },
    ["Ben (seat 1) has signed another state"],
  ],
  ["warns if two of four validators have signed a different state", { differing: ["Ada", "Ben"] }, ["Do not rely"]],
  ["ignores a former validator that signed a different state", { differing: ["Eve"] }, []],
  ["names the block at which the tab's own state diverged", { divergedAt: 7 }, ["at table block #7"]],
  ["shows an alert if the chain has ended", { hasEnded: true }, ["This chain has ended"]],
  ["shows no alert while the node restarts", { status: "starting", detail: "The tab is restarting it." }, []],
])("the status line of the Ethereum node %s", (_, changes, alerts) => {
  const html = renderToStaticMarkup(
    <StateLine {...LIVE} {...changes} hasCertificates={!changes.peers} table={TABLE} />,
  );
  expect(html.match(/role="alert".*?<\/p>/g) ?? []).toEqual(alerts.map((text) => expect.stringContaining(text)));
});
