/** geth's tracers: what each one needs the engine to record, and the JSON that it makes of a trace. */
import type { Hex } from "ox/Hex";
import type { Frame, Recording, Snapshot, Step, Touched, Trace } from "@/extras/ethereum/engine/types";
import { present } from "@/lib/base/assert";
import { revertReason } from "./calls";
import { invalidParams, refused } from "./errors";
import { TRACED_SLOTS_MAX } from "./limits";
import { isAbsent, parseFlag, parseRecord, quantity } from "./params";
import { traceTooLarge } from "./rehearsing";

export interface Tracer {
  readonly recording: Recording;
  /** @param gas the transaction's gas limit @param firstLog the number of the block's earlier logs */
  format(trace: Trace, gas: number, firstLog: number): unknown;
}

type Flags = (name: string) => boolean;

/** A tracer serves one request. */
export function parseTracer(value: unknown): Tracer {
  const options = parseRecord(value ?? {}, "trace options");
  const flagsOf = (fields: typeof options) => (name: string) => parseFlag(fields[name], name);
  if (isAbsent(options.tracer)) return structLogger(flagsOf(options));
  const flags = flagsOf(parseRecord(options.tracerConfig ?? {}, "tracerConfig"));
  if (options.tracer === "callTracer") return callTracer(flags);
  if (options.tracer === "prestateTracer") return prestateTracer(flags);
  throw invalidParams("the tracer is not supported: use callTracer, prestateTracer, or none for the instructions");
}

function callTracer(flag: Flags): Tracer {
  const [isDeep, withLog] = [!flag("onlyTopCall"), flag("withLog")];
  let logIndex = 0;
  function formatFrame(frame: Frame, isUndone: boolean): object {
    const { kind, from, to, value, input, output, error } = frame;
    const keepsLogs = !isUndone && error === "";
    const calls: object[] = [];
    const logs: object[] = [];
    for (const child of frame.children) {
      if ("kind" in child) {
        const inner = formatFrame(child, !keepsLogs);
        if (isDeep) calls.push(inner);
      } else if (keepsLogs) logs.push({ ...child, index: quantity(logIndex++), position: quantity(calls.length) });
    }
    const reason = error === "" ? null : revertReason(output);
    return {
      type: kind,
      from,
      ...(!(kind.startsWith("CREATE") && error !== "") && { to }),
      ...(kind !== "STATICCALL" && { value: quantity(value) }),
      gas: quantity(frame.gas),
      gasUsed: quantity(frame.gasUsed),
      input,
      ...(output !== "0x" && { output }),
      ...(error !== "" && { error }),
      ...(reason && { revertReason: reason }),
      ...(calls.length > 0 && { calls }),
      ...(logs.length > 0 && { logs }),
    };
  }
  return {
    // The index of a log also counts the logs of inner calls.
    recording: { innerCalls: isDeep || withLog, data: true, innerData: isDeep, logs: withLog },
    format({ frame, gasUsed }, gas, firstLog) {
      logIndex = firstLog;
      return formatFrame({ ...frame, gas, gasUsed }, false);
    },
  };
}

const EMPTY_CODE_HASH = "0xc5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470";
const ZERO_WORD: Hex = `0x${"0".repeat(64)}`;

type Account = Touched & Readonly<Record<"before" | "after", Snapshot>>;

function prestateTracer(flag: Flags): Tracer {
  const [isDiff, includesEmpty] = [flag("diffMode"), flag("includeEmpty")];
  if (isDiff && includesEmpty) throw refused("cannot use diffMode with includeEmpty");
  const withStorage = !flag("disableStorage");
  const accountOf = (touched: Touched): Account => ({
    ...touched,
    slots: withStorage ? touched.slots : [],
    before: present(touched.before, "the account before the transaction"),
    after: present(touched.after, "the account after the transaction"),
  });
  const byAddress = (accounts: readonly Account[], format: (account: Account) => object) =>
    Object.fromEntries(accounts.map((account) => [account.address, format(account)]));
  const existed = ({ before }: Account) =>
    includesEmpty || before.nonce > 0 || before.balance > 0n || before.codeHash !== EMPTY_CODE_HASH;
  return {
    recording: { accounts: true, code: !flag("disableCode") },
    format({ touched }) {
      const accounts = touched.map(accountOf);
      if (!isDiff) return byAddress(accounts.filter(existed), (account) => formatBefore(account, false));
      const changed = accounts.filter((account) => account.isDestroyed || hasChanged(account));
      const remaining = changed.filter(({ isDestroyed }) => !isDestroyed);
      return {
        pre: byAddress(changed.filter(existed), (account) => formatBefore(account, !account.isDestroyed)),
        post: byAddress(remaining, formatChanges),
      };
    },
  };
}

const hasChanged = (account: Account): boolean =>
  Object.keys(formatChanges(account)).length > 0 || account.slots.some((_, i) => differs(account, i));

const differs = ({ before, after }: Account, i: number): boolean => before.values[i] !== after.values[i];

function formatBefore(account: Account, onlyChanges: boolean): object {
  const { balance, nonce, code, codeHash } = account.before;
  return {
    balance: quantity(balance),
    ...(nonce > 0 && { nonce }),
    ...(code !== "0x" && { code }),
    ...(codeHash !== EMPTY_CODE_HASH && { codeHash }),
    ...formatStorage(account, account.before, onlyChanges),
  };
}

function formatChanges(account: Account): object {
  const { before, after } = account;
  // geth gives an account that does not exist the hash zero, and reports that as a change.
  const codeHash = after.exists ? after.codeHash : ZERO_WORD;
  return {
    ...(after.balance !== before.balance && { balance: quantity(after.balance) }),
    ...(after.nonce !== before.nonce && { nonce: after.nonce }),
    ...(after.code !== before.code && { code: after.code }),
    ...(codeHash !== before.codeHash && { codeHash }),
    ...formatStorage(account, after, true),
  };
}

/** A list of changes leaves out the values that are zero. */
function formatStorage(account: Account, { values }: Snapshot, onlyChanges: boolean): object {
  const entries = account.slots
    .map((slot, i) => [slot, values[i]])
    .filter(([, value], i) => !onlyChanges || (differs(account, i) && value !== ZERO_WORD));
  return entries.length > 0 ? { storage: Object.fromEntries(entries) } : {};
}

function structLogger(flag: Flags): Tracer {
  const [stack, withStorage] = [!flag("disableStack"), !flag("disableStorage")];
  let slotsLeft = TRACED_SLOTS_MAX;
  /** Each access of the storage repeats all slots that the contract has accessed, so the size is quadratic. */
  function storageAfter(known: Map<Hex, Map<Hex, Hex>>, { address, slot, value }: NonNullable<Step["stored"]>) {
    const slots = (known.get(address) ?? new Map<Hex, Hex>()).set(slot, value);
    known.set(address, slots);
    slotsLeft -= slots.size;
    if (slotsLeft < 0) throw traceTooLarge();
    return Object.fromEntries(slots);
  }
  const formatStep = (step: Step, known: Map<Hex, Map<Hex, Hex>>) => ({
    pc: step.pc,
    op: step.name,
    gas: step.gas,
    gasCost: step.gasCost,
    depth: step.depth,
    ...(step.error !== "" && { error: step.error }),
    ...(stack && { stack: step.stack.map(quantity) }),
    ...(step.returnData !== "0x" && { returnData: step.returnData }),
    ...(step.memory !== "0x" && { memory: step.memory.match(/[0-9a-f]{64}/g)?.map((word) => `0x${word}`) }),
    ...(withStorage && step.stored && { storage: storageAfter(known, step.stored) }),
    ...(step.refund > 0 && { refund: step.refund }),
  });
  return {
    recording: {
      innerCalls: true,
      data: true,
      innerData: true,
      steps: true,
      stack,
      memory: flag("enableMemory"),
      returnData: flag("enableReturnData"),
    },
    format({ gasUsed, frame, output, steps }) {
      const known = new Map<Hex, Map<Hex, Hex>>();
      const structLogs = steps.map((step) => formatStep(step, known));
      return { gas: gasUsed, failed: frame.error !== "", returnValue: output, structLogs };
    },
  };
}
