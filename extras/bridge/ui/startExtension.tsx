"use client";
/** What the bridge adds to the start page: the choice to settle a new Ethereum chain on the server's practice L1. */
import { useEffect, useState } from "react";
import { Switch } from "@/components/landing/choices";
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { PageExtension, SettlementFieldProps } from "@/lib/page/state/extension";
import type { Settlement } from "@/lib/page/state/joining/tableForm";
import { PORTAL_VERSION } from "@/lib/protocol/chain/evmParams";
import type { UserError } from "@/lib/trace/texts/userError";

export const bridgeStartExtension: PageExtension = { SettlementField: SettleSwitch };

/** Asks the server only when the visitor wants an Ethereum chain, because the request starts the server's practice L1. */
function SettleSwitch({ chosen, onChange }: SettlementFieldProps) {
  const [obstacle, setObstacle] = useState<UserError | null | "asking">("asking");
  useEffect(() => {
    practiceSettlement.obstacle(fetch).then(setObstacle, () => setObstacle(null));
  }, []);
  // Any other obstacle can pass, and the submit asks again.
  if (obstacle !== "asking" && obstacle?.code === NO_L1.code)
    return (
      <p role="status" title={obstacle.detail} className="-mt-2 ml-5 text-muted text-xs">
        {obstacle.title}, so the chain cannot have a bridge.
      </p>
    );
  return (
    <Switch
      title="Settle on a Layer 1"
      checked={chosen !== null}
      onChange={(isChecked) => onChange(isChecked ? practiceSettlement : null)}
      disabled={obstacle === "asking"}
      className="-mt-2 ml-5"
    >
      Deposit, withdraw and escape through this server's practice L1. This is a committee bridge for test networks.
    </Switch>
  );
}

/** A visitor can wait this long for a freeze, and a hidden tab, whose timers run once a second, needs far less. */
const DEADLINE_SECONDS = 60;
/** A deposit needs about three blocks until an output covers it, so slow rounds need a longer deadline. */
const DEADLINE_ROUNDS = 15;

const REQUEST_MS = 10_000;
/** The server answers this method only if it runs a practice L1, and lets a tab send transactions to it. */
const L1_PROBE = { jsonrpc: "2.0", id: 1, method: "eth_gasPrice", params: [] };
const NO_L1 = {
  code: "no-practice-l1",
  title: "This server offers no practice L1",
  text: "Its operator may have turned it off, restricted it, or set L1_URL. Clear “Settle on a Layer 1” to start the table without a bridge.",
  action: "retry",
} as const;

const BUSY_L1 = {
  code: "busy-l1",
  title: "This server's Layer 1 does not answer now",
  text: "Try again in a moment, or clear “Settle on a Layer 1” to start the table without a bridge.",
  action: "retry",
} as const;
/** A rate limit, and a proxy's answers while the server restarts. */
const PASSING_STATUSES = [429, 502, 504];

export const practiceSettlement: Settlement = {
  params(roundMs) {
    const deadlineSeconds = Math.max(DEADLINE_SECONDS, Math.ceil((DEADLINE_ROUNDS * roundMs) / 1_000));
    return { faucet: false, l1: { chainId: PRACTICE_L1.chainId, deadlineSeconds, portal: PORTAL_VERSION } };
  },
  async obstacle(fetch) {
    const response = await fetch(PRACTICE_L1.path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(L1_PROBE),
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    // A proxy that does not pass the path on answers with a page of its own.
    const { result, error, detail } = Object(await response.json().catch(() => null));
    if (result !== undefined) return null;
    const words = PASSING_STATUSES.includes(response.status) ? BUSY_L1 : NO_L1;
    return { ...words, detail: String(error?.message ?? detail ?? `got status ${response.status}`) };
  },
};
