/** The IPC messages between the web server and its gateway process. A response has its request's `id`. */

import type { Change, Condition, Faults } from "@/extras/gateway/devnet/faults";
import type { FromExecutor, ToExecutor } from "@/extras/gateway/ethereum/sharedExecutor";
import type { Result } from "@/lib/base/result";
import type { ListedTable } from "@/lib/network/signaling/listedTable";
import type { Refusal } from "@/lib/network/signaling/problem";
import type { LoanEvent } from "@/lib/server/http/gatewayLink";

export type ToGateway =
  | { readonly type: "condition"; readonly condition: Condition }
  | { readonly type: "changed"; readonly id: number; readonly outcome: Result<Faults, string> }
  | { readonly type: "executor"; readonly message: ToExecutor }
  | { readonly type: "serve"; readonly id: number; readonly room: string }
  /** Comes with a socket. */
  | { readonly type: "lend"; readonly id: number; readonly rpcTable?: string | undefined }
  /** `tables` is null if the server can't tell at present. */
  | { readonly type: "listed"; readonly id: number; readonly tables: readonly ListedTable[] | null };

export type FromGateway =
  | { readonly type: "change"; readonly id: number; readonly change: Change }
  | { readonly type: "executor"; readonly message: FromExecutor }
  | { readonly type: "ready"; readonly host: string; readonly port: number }
  | { readonly type: "served"; readonly id: number; readonly refusal: Refusal | null }
  | { readonly type: "loan"; readonly id: number; readonly event: LoanEvent }
  | { readonly type: "list"; readonly id: number; readonly room: string };
