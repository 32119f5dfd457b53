/**
 * `roundtable validator --json` from the checkout's sources, but its executor serves false pieces. After the IPC message
 * `withhold`, it also sends no state votes. The response to every IPC message is its {@link Misdeeds}.
 */

import { peerMessageCodec } from "@/extras/ethereum/executor/messages";
import { readIdentity } from "@/extras/headless/cli/validator/known";
import { readOptions } from "@/extras/headless/cli/validator/options";
import { runSeat } from "@/extras/headless/cli/validator/seat";
import type { Bytes } from "@/lib/base/bytes";
import type { TableLink } from "@/lib/validator/port/execution";
import { tableLinkOf } from "@/lib/validator/session/tableLink";

export interface Misdeeds {
  /** The session IDs of the peers that asked for pieces and got false ones. */
  readonly liedTo: string[];
  withheld: number;
}

const misdeeds: Misdeeds = { liedTo: [], withheld: 0 };
let isWithholding = false;
process.on("message", (order) => {
  isWithholding ||= order === "withhold";
  process.send?.(misdeeds);
});

const falsified = (piece: Bytes): Bytes => piece.map((byte, at) => (at === piece.length - 1 ? byte ^ 1 : byte));

const dishonest = (link: TableLink): TableLink => ({
  ...link,
  send(peers, bytes) {
    const decoded = peerMessageCodec.decode(bytes);
    const message = decoded.ok ? decoded.value : null;
    if (message?.type === "votes" && isWithholding) misdeeds.withheld++;
    else if (message?.type === "pieces" && message.values.length > 0) {
      misdeeds.liedTo.push(...peers);
      link.send(peers, peerMessageCodec.encode({ ...message, values: message.values.map(falsified) }));
    } else link.send(peers, bytes);
  },
});

const wanted = readOptions(process.argv.slice(2));
if (!wanted.ok) throw new Error(wanted.error);
const identity = await readIdentity(wanted.value);
if (!identity.ok) throw new Error(identity.error);
const seat = runSeat(
  { ...wanted.value, identity: identity.value },
  null,
  (event) => process.stdout.write(`${JSON.stringify(event)}\n`),
  (session) => dishonest(tableLinkOf(session)),
);
process.once("SIGTERM", seat.stop);
process.exit(await seat.ended);
