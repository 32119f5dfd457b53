/**
 * Keeps the web server's gateway running. The gateway is a separate process because WebRTC's native code can crash.
 * It first starts when a table or a request needs it, or immediately if it has served a table before. If it keeps
 * crashing, it restarts only now and then, or for a request, so that it recovers from a full disk by itself.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { CONDITION_VARIABLE, type Condition, type FaultControl } from "@/extras/gateway/devnet/faults";
import type { Directory } from "@/extras/gateway/directory";
import { diskState } from "@/extras/gateway/disk";
import type { FromExecutor, ToExecutor } from "@/extras/gateway/ethereum/sharedExecutor";
import { holderOf, type Settings } from "@/extras/gateway/settings";
import { CRASHES_MAX, keepChild } from "@/lib/cli/keepChild";
import { commandArgs } from "@/lib/cli/restarts";
import { createTimedCalls } from "@/lib/cli/timedCalls";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { GatewayLink, GatewayPlace } from "@/lib/server/http/gatewayLink";
import { createLoans } from "./loans";
import type { FromGateway, ToGateway } from "./messages";

export interface GatewayKeeper extends GatewayLink {
  /** The gateway's process ID; null while it is not running. */
  readonly pid: number | null;
  /** For a devnet. The message is lost if the gateway is not running. */
  notifyExecutor(message: ToExecutor): void;
  sendCondition(condition: Condition): void;
  /** Stops the gateway. Resolves when its process has exited. */
  end(): Promise<void>;
}

/** The environment and the standard output of the gateway's process. */
export interface Launch {
  readonly env: NodeJS.ProcessEnv;
  readonly output: NodeJS.WriteStream;
  readonly faults?: FaultControl;
  readonly onExecutor?: (message: FromExecutor) => void;
}

/** Starting takes some seconds on a busy machine. */
const RESPONSE_MS = 30_000;
/** Far less than the day for which pruning validators keep their blocks by default. */
const RETRY_MS = 300_000;
const CANNOT_START = refuse("gateway-down", "the gateway cannot start; see the server's log for the reason");
const STOPPING = refuse("gateway-down", "the server is stopping", { retryAfterMs: 1_000 });
export const NO_RESPONSE = refuse("gateway-down", "the gateway did not respond");

/**
 * @param origin where the gateway reaches this server
 * @param folder the folder for the gateway's archive and observers
 * @param directory answers the gateway's queries about this server's rooms
 */
export function keepGateway(
  origin: string,
  folder: string,
  settings: Pick<Settings, "keys">,
  directory: Directory,
  launch: Launch = { env: process.env, output: process.stdout },
): GatewayKeeper {
  const pass = Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString("hex");
  const serving = createTimedCalls<Refusal | null>(RESPONSE_MS, NO_RESPONSE);
  /** Callers that are waiting for the gateway to listen. They get a refusal if it does not. */
  const waiting = createTimedCalls<Refusal | null>(RESPONSE_MS, NO_RESPONSE);
  let place: GatewayPlace | null = null;
  let isFirstRun = true;
  let hasGivenUp = false;
  let isEnding = false;
  const loans = createLoans((message, socket) => place !== null && !isEnding && child.send(message, socket));
  const child = keepChild<FromGateway, ToGateway>({
    spawn: (earlierRuns) => spawnGateway(origin, folder, pass, earlierRuns, launch),
    onMessage: take,
    retryMs: RETRY_MS,
    onExit({ code }) {
      // The gateway failed to start and will fail again, so callers need not wait for the restart.
      if (place === null && code === 1) waiting.settleAll(CANNOT_START);
      serving.settleAll(NO_RESPONSE);
      loans.closeAll();
      [place, isFirstRun] = [null, false];
      return true;
    },
    onCrash({ code, signal }, pauseMs) {
      const ended = `The gateway has ended (${signal ?? `code ${code}`})`;
      hasGivenUp = pauseMs === null;
      if (pauseMs !== null) return console.error(`${ended}. Restarting it in ${pauseMs / 1_000} s.`);
      const again = `It restarts in ${RETRY_MS / 60_000} minutes, or when a request needs it.`;
      console.error(`${ended} at least ${CRASHES_MAX} times in a row. ${again}`);
      waiting.settleAll(CANNOT_START);
    },
  });

  function take(message: FromGateway): void {
    if (message.type === "served") return serving.settle(message.id, message.refusal);
    if (message.type === "executor") return launch.onExecutor?.(message.message);
    if (message.type === "change")
      return void launch.faults
        ?.change(message.change)
        .then((outcome) => child.send({ type: "changed", id: message.id, outcome }));
    if (message.type === "loan") return loans.report(message.id, message.event);
    if (message.type === "list") {
      const { id, room } = message;
      const listed = directory(room).catch(() => null);
      return void listed.then((tables) => child.send({ type: "listed", id, tables }));
    }
    place = { host: message.host, port: message.port, pass };
    // The gateway has missed the changes during its start.
    if (launch.faults) void child.send({ type: "condition", condition: launch.faults.condition() });
    waiting.settleAll(null);
  }

  /** A gateway that has exited restarts only after its backoff, however many requests need it in the meantime. */
  async function listening(): Promise<Refusal | null> {
    if (isEnding) return STOPPING;
    if (place !== null) return null;
    child.start();
    return hasGivenUp && child.pid === null ? CANNOT_START : waiting.ask(() => undefined);
  }

  if (existsSync(folder)) child.start();
  return {
    get pid() {
      return child.pid;
    },
    get place() {
      return place;
    },
    disk: () => diskState(folder),
    knows: (authorization) => holderOf(settings, authorization) !== null,
    async start() {
      if (child.start() || isFirstRun) await listening();
    },
    serve: async (room) =>
      (await listening()) ?? (await serving.ask((id) => child.send({ type: "serve", id, room }))) ?? undefined,
    // Node cannot send sockets to another process on Windows.
    ...(process.platform !== "win32" && { lend: loans.lend }),
    notifyExecutor: (message) => void child.send({ type: "executor", message }),
    sendCondition: (condition) => void child.send({ type: "condition", condition }),
    end() {
      isEnding = true;
      waiting.settleAll(STOPPING);
      return child.stop();
    },
  };
}

const spawnGateway = (
  origin: string,
  folder: string,
  pass: string,
  restarts: number,
  { env, output, faults }: Launch,
): ChildProcess =>
  spawn(process.execPath, [...commandArgs("gateway", faults !== undefined), "--server", origin, "--data", folder], {
    env: {
      ...env,
      PORT: new URL(origin).port,
      [CONDITION_VARIABLE]: faults && JSON.stringify(faults.condition()),
      ROUNDTABLE_FRONT_PASS: pass,
      ROUNDTABLE_GATEWAY_RESTARTS: String(restarts),
    },
    stdio: ["ignore", output, "inherit", "ipc"],
    // A detached parent has no console, so Windows would open a window for the child.
    windowsHide: true,
  });
