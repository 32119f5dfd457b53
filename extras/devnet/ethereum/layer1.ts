/** Which L1 a devnet's table settles on. Only a table that has one loads the code of the bridge. */

import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { KeptTable } from "@/extras/devnet/cli/keptTable";
import type { CommandOptions } from "@/extras/devnet/cli/options";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";

/** Resolves to undefined for a table without an L1, and to an error message if the L1 does not fit. */
export async function chooseL1(
  { l1 }: CommandOptions,
  kept: KeptTable | null,
): Promise<Result<KeptTable["l1"], string>> {
  if (l1 === null) return ok(kept?.l1);
  const { url, deadlineSeconds } = l1;
  try {
    const chainId =
      url === null ? PRACTICE_L1.chainId : await (await import("./bridge")).chainIdAt(url, kept?.l1?.chainId);
    return ok(kept?.l1 ?? { chainId, deadlineSeconds, isPractice: url === null });
  } catch (error) {
    return err(`The devnet cannot use --l1-url. ${messageOf(error)}`);
  }
}

export const l1UrlOf = ({ l1 }: CommandOptions, origin: string): string => l1?.url ?? origin + PRACTICE_L1.path;

/** How the command line contradicts the L1 of a kept table, as the end of a sentence about that table; or undefined. */
export function l1Conflict({ l1 }: CommandOptions, { l1: kept }: KeptTable): string | undefined {
  if (kept === undefined) return l1 === null ? undefined : "has no L1";
  if (kept.isPractice && l1?.url) return "settles on the practice L1, so omit --l1-url";
  // The URL is not kept, because it may hold a key.
  if (!kept.isPractice && !l1?.url) return `settles on chain ${kept.chainId}, so it needs --evm and --l1-url`;
  if (l1?.hasDeadline && l1.deadlineSeconds !== kept.deadlineSeconds)
    return `was made with --l1-deadline ${kept.deadlineSeconds}`;
  return undefined;
}
