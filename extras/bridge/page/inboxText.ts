/** The words of a row in the portal's inbox. An output also settles a deposit whose call has failed, so the stage is no result. */
import { checksum } from "ox/Address";
import { formatEther, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import type { InboxRow } from "./reading";

export const describeParty = (address: string, own: string): string =>
  address.toLowerCase() === own.toLowerCase() ? "you" : shortHex(checksum(address.toLowerCase()));

export function describeInbox({ mint, stage, call }: InboxRow, own: string, digitsMax: number) {
  // The row's first line has the deposited ether.
  const amount = call && (call.value !== mint || mint === 0n) ? `${formatEther(call.value, digitsMax)} ` : "";
  const payment = call && `${amount}to ${describeParty(call.to, own)} on the L2`;
  const words = <State extends string>(state: State, note?: string) => ({
    state,
    detail: [payment, note].filter((it) => it !== undefined).join(". "),
  });
  if (stage === "refundable" && mint === 0n) return words("void", "The portal froze before an output had this call.");
  if (stage !== "executed" && stage !== "settled") return words(stage);
  if (call?.hasFailed)
    return words("failed", mint === 0n ? "Nothing was paid." : "The deposit stays in the sender's L2 account.");
  return call?.hasFailed === false ? words(stage) : words("unknown", "This tab does not have the call's result.");
}
