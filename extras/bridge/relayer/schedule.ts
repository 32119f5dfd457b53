/** B5: which certified outputs are worth their gas. The L2 certifies one every second, and the L1 needs few of them. */
import { fromNumber, type Hex } from "ox/Hex";
import { isHandover, type Output } from "@/extras/bridge/format/output";
import type { Call } from "@/extras/bridge/l1/call";
import { type PortalStatus, readOutput } from "@/extras/bridge/l1/read";
import { PASSER } from "@/extras/bridge/portal/passer";

/** The passer's storage slot that counts the withdrawals. */
const COUNT_SLOT = "0x1";

/**
 * The returned function says whether to submit this output now: if it is the first, a handover, or has a deposit or a withdrawal
 * that the portal lacks, and otherwise once the portal's newest output is `intervalMs` old.
 */
export function createSchedule({ l1, l2 }: { readonly l1: Call; readonly l2: Call }, intervalMs: number) {
  const withdrawalsAt = (block: number) =>
    l2("eth_getStorageAt", [PASSER.address, COUNT_SLOT, fromNumber(block)]).catch(() => null);
  let settled: { readonly number: number; readonly atMs: number; readonly withdrawals: unknown } | undefined;
  let checked = 0;

  async function readSettled(address: Hex, { outputNumber: number, l2BlockNumber }: PortalStatus) {
    // After a start, the L1's clock dates the output, so that a restart does not postpone the next one.
    const dated = async () => 1_000 * Number((await readOutput(l1, address, number))?.timestamp ?? 0);
    const atMs = settled === undefined ? Math.min(Date.now(), await dated()) : Date.now();
    return { number, atMs, withdrawals: await withdrawalsAt(l2BlockNumber) };
  }

  return async (address: Hex, portal: PortalStatus, output: Output): Promise<boolean> => {
    if (intervalMs === 0 || portal.outputNumber === 0 || isHandover(output) || output.deposits > portal.executed)
      return true;
    if (settled?.number !== portal.outputNumber) [settled, checked] = [await readSettled(address, portal), 0];
    // A node that has loaded a snapshot may lack the older state. The next output ends that.
    if (Date.now() >= settled.atMs + intervalMs || settled.withdrawals === null) return true;
    if (checked === output.number) return false;
    if ((await withdrawalsAt(output.l2BlockNumber)) !== settled.withdrawals) return true;
    checked = output.number;
    return false;
  };
}
