/** Classifies a request by its path, for the limits of the front: the kind of resource, its cost and its body size. */

import { BODY_BYTES_MAX, CONTROL_BYTES_MAX, CONTROL_PATH } from "@/lib/network/signaling/messages";
import { MOMENT_BYTES_MAX } from "@/lib/network/signaling/moment";
import { relayRoomIn } from "@/lib/network/signaling/relayPacket";
import { ENDPOINT_COST, OTHER_PATH_COST, RELAY_COST } from "@/lib/server/costs";
import { isRpcUrl, RPC_COST } from "@/lib/server/http/gatewayLink";
import { endpointAt, ROUTES } from "@/lib/server/routes";

/** The maximum body size for a path, in bytes. */
export function bodyBytesMax(path: string): number {
  if (path === CONTROL_PATH) return CONTROL_BYTES_MAX;
  return path === ROUTES.moments.path ? MOMENT_BYTES_MAX : BODY_BYTES_MAX;
}

/** The icons that browsers request unprompted. The app has none of them. */
export const MISSING_ICON = /^\/(favicon\.ico|apple-touch-icon(-\d+x\d+)?(-precomposed)?\.png)$/;

/** The kind of resource at a path without its query, and the cost of a request for it. */
export function kindOf(path: string): { readonly kind: "api" | "page" | "file"; readonly cost: number } {
  if (isRpcUrl(path)) return { kind: "api", cost: RPC_COST };
  if (path.startsWith("/api/")) return { kind: "api", cost: apiCost(path) };
  // Next renders the "not found" page for a missing file, except below /_next/static/. Other paths therefore cost a page.
  const isFile =
    path.startsWith("/_next/static/") || path === "/stream.js" || path === "/icon.svg" || MISSING_ICON.test(path);
  return { kind: isFile ? "file" : "page", cost: 1 };
}

function apiCost(path: string): number {
  const endpoint = endpointAt(path);
  if (endpoint !== undefined) return ENDPOINT_COST[endpoint];
  return relayRoomIn(path) === null ? OTHER_PATH_COST : RELAY_COST;
}
