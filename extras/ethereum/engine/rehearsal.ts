/** Writes the actions of a rehearsal for wasm/rehearsal.rs, and reads the events of wasm/tracer.rs as traces. */
import type { Hex } from "ox/Hex";
import { present, unreachable } from "@/lib/base/assert";
import { isDeposit } from "./deposit";
import { callFields, overrideFields, readLog, readNewState, tariffFields } from "./encoding";
import type { Action, BlockContext, Frame, Log, Rehearsal, Rehearsed, SkipReason, Snapshot, Step } from "./types";
import { type Field, type FieldReader, flagOf, textOf } from "./wasm/fields";
import { TARIFF } from "./work";

/** The flags of a `Recording`, in the order of wasm/tracer.rs. */
const RECORDED = [
  "innerCalls",
  "data",
  "innerData",
  "logs",
  "steps",
  "stack",
  "memory",
  "returnData",
  "accesses",
  "accounts",
  "code",
] as const;

export function rehearsalFields(block: BlockContext, rehearsal: Rehearsal): readonly Field[] {
  const { actions, recording, keepsState } = rehearsal;
  return [
    ...RECORDED.map((flag) => flagOf(recording?.[flag])),
    flagOf(keepsState),
    ...actions.flatMap((action) => [textOf(action.type), ...actionFields(block, action)]),
  ];
}

function actionFields(block: BlockContext, action: Action): readonly Field[] {
  switch (action.type) {
    case "system-calls":
      return [block.parentHash, block.parentBeaconBlockRoot];
    case "overrides":
      return overrideFields(action.overrides);
    case "credit":
      return [action.address, action.wei];
    case "transaction": {
      const { raw, from } = action.transaction;
      // A deposit is included even if it exceeds the tariff, so only the tariff reproduces its failure.
      return [raw, from, flagOf(action.isTraced), ...tariffFields(isDeposit(raw) ? TARIFF : undefined)];
    }
    case "call":
      return callFields(action.call);
    default:
      return unreachable(action);
  }
}

export function readRehearsed(result: FieldReader, { recording, keepsState }: Rehearsal): Rehearsed {
  const traces: Rehearsed["traces"][number][] = [];
  for (let event = result.text(); event !== "end"; event = result.text())
    traces.push(readTrace(result, event, recording?.accounts === true));
  return { traces, state: keepsState ? readNewState(result) : null };
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type OpenFrame = Mutable<Frame> & { children: (Frame | Log)[] };

function readTrace(result: FieldReader, first: string, hasAccounts: boolean): Rehearsed["traces"][number] {
  const { text, number, hex, list } = result;
  const open: OpenFrame[] = [];
  const steps: Mutable<Step>[] = [];
  let ended: Frame | undefined;
  for (let event = first; event !== "result"; event = text()) {
    if (event === "invalid") return { type: "invalid", reason: text() as SkipReason };
    if (event === "step") {
      const [step, frame] = [readStep(result, open.length), open.at(-1)];
      // revm runs empty init code as one STOP, and geth runs nothing.
      if (!(frame?.kind.startsWith("CREATE") && frame.input === "0x")) steps.push(step);
    } else if (event === "log") present(open.at(-1), "the frame of a log").children.push(readLog(result));
    else if (event === "exit")
      ended = Object.assign(present(open.pop(), "the frame that ends"), {
        error: text(),
        gasUsed: number(),
        output: hex(),
      });
    else {
      const frame = readFrame(result);
      const step = steps.at(-1);
      if (step !== undefined && frame.kind.startsWith("CREATE")) step.gasCost -= frame.gas;
      open.at(-1)?.children.push(frame);
      open.push(frame);
    }
  }
  const totals = { gasUsed: number(), gasBeforeRefunds: number(), output: hex(), authorities: list(hex) };
  const accounts = list(() => ({ address: hex(), isDestroyed: number() === 1, slots: list(hex) }));
  const snapshots = () => accounts.map(({ slots }) => (hasAccounts ? readSnapshot(result, slots) : null));
  const [before, after] = [snapshots(), snapshots()];
  const touched = accounts.map((account, i) => ({ ...account, before: before[i] ?? null, after: after[i] ?? null }));
  return { type: "executed", ...totals, frame: present(ended, "the first frame"), steps, touched };
}

function readFrame({ text, hex, bigint, number }: FieldReader): OpenFrame {
  const kind = text() as Frame["kind"];
  const [from, to, value, gas, input] = [hex(), hex(), bigint(), number(), hex()];
  return { kind, from, to, value, gas, input, error: "", gasUsed: 0, output: "0x", children: [] };
}

function readStep({ text, hex, bigint, number, list }: FieldReader, depth: number): Step {
  const [pc, name, gas, stack, memory, returnData] = [number(), text(), number(), list(bigint), hex(), hex()];
  const [gasCost, error, refund] = [gas - number(), text(), number()];
  const [stored = null] = list(() => ({ address: hex(), slot: hex(), value: hex() }));
  return { pc, name, gas, gasCost, depth, stack, memory, returnData, error, refund, stored };
}

const readSnapshot = ({ hex, bigint, number }: FieldReader, slots: readonly Hex[]): Snapshot => ({
  exists: number() === 1,
  nonce: number(),
  balance: bigint(),
  codeHash: hex(),
  code: hex(),
  values: slots.map(() => hex()),
});
