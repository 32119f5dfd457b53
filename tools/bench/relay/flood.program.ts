/**
 * The room that sends all that it can, for neighbour.ts. Each message from the parent process is the packet size from then on,
 * or 0 to stop.
 */
import { createTable } from "@/tools/harness/tables";
import { joinRelay } from "./member";

const SENDERS = 4;
/** Each sender has this many packets on their way, which is more than the server lets pass in a quarter of a second. */
const WINDOW = { bytes: 1024 * 1024, packets: 2_000 };

const origin = process.argv[2] ?? "";
const room = await createTable(origin, { seats: SENDERS + 1 });
const members = await Promise.all(Array.from({ length: SENDERS }, (_, at) => joinRelay(origin, room, `192.0.2.${at}`)));

let bytes = 0;
let unanswered = 0;
let onCalm = (): void => undefined;

function send(at: number): void {
  const [from, to] = [members[at % SENDERS], members[(at + 1) % SENDERS]];
  unanswered++;
  if (to !== undefined) from?.socket.send(to.packet(bytes));
}

for (const [at, { socket }] of members.entries())
  socket.on("message", () => {
    unanswered--;
    if (bytes > 0) send(at);
    else if (unanswered === 0) onCalm();
  });

process.on("message", (size: number) => {
  bytes = size;
  onCalm = () => process.send?.("done");
  const packets = size === 0 ? 0 : SENDERS * Math.min(WINDOW.packets, WINDOW.bytes / size);
  for (let at = 0; at < packets; at++) send(at);
  if (size > 0 || unanswered === 0) onCalm();
});
process.on("disconnect", () => process.exit());
console.log("ready");
