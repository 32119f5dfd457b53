/**
 * P19, P42: who may use a table that lists its readers or submitters. The gateway holds a listed key, and lends it only to
 * clients with an API key. A loopback address proves nothing, because the visitors of a proxy have one too.
 */
import { requestsIn } from "@/extras/ethereum/rpc/jsonRpc";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { holderOf } from "@/extras/gateway/settings";
import type { GatewayTable } from "@/extras/gateway/table";
import { isNamed } from "@/extras/gateway/tables";
import { credentialOf } from "@/lib/server/http/credential";
import { isRpcUrl } from "@/lib/server/http/gatewayLink";
import { type AppDeps, SEND_KEY, SEND_RPC_KEY } from "./admission";
import type { RequestHead } from "./limits";

/** What one request may do with its table. An amendment can change that, so ask again before each step. */
export interface Access {
  /** Whether the table lists its readers, so that no cache may keep a response. */
  isPrivate(): boolean;
  toRead(): ApiRefusal | undefined;
  toSubmit(): ApiRefusal | undefined;
  /** For a JSON-RPC request or batch. */
  toCall(text: string): ApiRefusal | undefined;
}

/** @param name a room code in capitals, or a network ID */
export function accessOf({ tables, settings }: AppDeps, request: RequestHead, name: string): Access {
  let table: GatewayTable | undefined;

  /** Either the archive or the observer can be ahead of the other. */
  function hasList(list: "readers" | "submitters"): boolean {
    table ??= tables.all().find((each) => isNamed(each, name));
    // A gateway that is no reader may never get the block that adds the list.
    if (list === "readers" && table?.isRefused()) return true;
    return (table?.archive?.config.params[list] ?? table?.observer.view().table?.params[list]) !== undefined;
  }

  function unlessKeyed(list: "readers" | "submitters"): ApiRefusal | undefined {
    if (!hasList(list) || holderOf(settings, credentialOf(request)) !== null) return undefined;
    const hasKeys = settings.keys.size > 0;
    const action = list === "readers" ? "every request" : "submitting";
    const remedy = hasKeys ? (isRpcUrl(request.url ?? "") ? SEND_RPC_KEY : SEND_KEY) : SET_KEYS;
    return refuse("unauthorized", `the table lists its ${list}, so ${action} requires an API key: ${remedy}`);
  }

  const toRead = () => unlessKeyed("readers");
  return {
    isPrivate: () => hasList("readers"),
    toRead,
    // A node that is not a reader gets no link, so it cannot submit either.
    toSubmit: () => toRead() ?? unlessKeyed("submitters"),
    toCall(text) {
      const unread = toRead();
      if (unread !== undefined) return unread;
      const refusal = unlessKeyed("submitters");
      return refusal && requestsIn(text).some(({ method }) => !isRead(method)) ? refusal : undefined;
    },
  };
}

const SET_KEYS = "the gateway has none, so its operator must set API_KEYS and give you one";

/** Any other method counts as a submission, so that a new method is closed by default. */
const isRead = (method: string): boolean => READ_PREFIX.test(method) || READ_METHODS.has(method);

const READ_PREFIX = /^((eth|debug|roundtable|hardhat)_get|eth_new\w*Filter$|debug_trace|txpool_|net_|web3_)/;
const READ_METHODS = new Set([
  "eth_accounts",
  "eth_baseFee",
  "eth_blobBaseFee",
  "eth_blockNumber",
  "eth_call",
  "eth_chainId",
  "eth_createAccessList",
  "eth_estimateGas",
  "eth_feeHistory",
  "eth_gasPrice",
  "eth_maxPriorityFeePerGas",
  "eth_simulateV1",
  "eth_subscribe",
  "eth_syncing",
  "eth_uninstallFilter",
  "eth_unsubscribe",
  "roundtable_settledHeight",
]);
