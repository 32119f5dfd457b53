/** The rules that come before and after every endpoint: which requests are admitted, and how a fault is answered. */

import type { Failing } from "@/extras/gateway/devnet/failing";
import type { L1Service } from "@/extras/gateway/ethereum/l1/types";
import type { Metrics } from "@/extras/gateway/metrics";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { databaseRefusal } from "@/extras/gateway/responses";
import type { Settings } from "@/extras/gateway/settings";
import type { Tables } from "@/extras/gateway/tables";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { err, type Result } from "@/lib/base/result";
import { rpcTableIn } from "@/lib/server/http/gatewayLink";
import { logRefusedSite } from "@/lib/server/http/refusedSites";
import type { Caller, Limits, RequestHead } from "./limits";
import { siteRefusal } from "./sites";

export interface AppDeps {
  readonly tables: Tables;
  /** The gateway's data folder. */
  readonly folder: string;
  /** Absent on a standalone gateway, which has no tabs. */
  readonly l1?: L1Service | undefined;
  /** Only on a devnet. */
  readonly failing?: Failing | undefined;
  readonly settings: Settings;
  readonly limits: Limits;
  readonly metrics: Metrics;
  /** A fault while answering. */
  readonly report: (error: Error) => void;
}

/** Checks the request's origin and key, and charges its caller `cost` requests. */
export function admit({ limits, settings }: AppDeps, request: RequestHead, cost = 1): Result<Caller, ApiRefusal> {
  const foreign = siteRefusal(settings.origins, request);
  if (foreign !== undefined) {
    logRefusedSite(`Refused a request: ${foreign.detail}. If you trust that site, add its origin there.`);
    return err(foreign);
  }
  const caller = limits.callerOf(request);
  if (!caller.ok) return caller;
  const tooMuch = limits.charge(caller.value, cost);
  if (tooMuch !== undefined) return err(tooMuch);
  if (request.method !== "POST" || !settings.writesNeedKey || caller.value.key !== null) return caller;
  return err(rpcTableIn(request.url ?? "") === null ? NO_KEY : NO_RPC_KEY);
}

export const SEND_KEY = "send it as Authorization: Bearer <key>, or set ROUNDTABLE_KEY for a roundtable command";
export const SEND_RPC_KEY = `add ?key=<key> to the URL, or ${SEND_KEY}`;
const NO_KEY = refuse("unauthorized", `submitting requires an API key: ${SEND_KEY}`);
const NO_RPC_KEY = refuse("unauthorized", `JSON-RPC requires an API key: ${SEND_RPC_KEY}`);

/** Reports what an endpoint has thrown, and returns the refusal for its client. */
export function refusalOfError({ report }: AppDeps, error: unknown): ApiRefusal {
  // The archive has logged it, once for all requests.
  if (error instanceof DatabaseFailure) return databaseRefusal(error.kind);
  report(error instanceof Error ? error : new Error(String(error)));
  return refuse("not-ready", "an internal error occurred; try again later");
}
