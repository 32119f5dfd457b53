/** E14: the payloads with which a developer makes blocks, moves the time and sets balances on a development chain. */
import type { Hex } from "ox/Hex";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { codec, hexOf, mapped, prefixedHexOf, struct, u8, u64 } from "@/lib/protocol/chain/codec";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";

export interface Control {
  readonly type: (typeof TYPES)[number];
  /** A number of blocks, a number of seconds, or a timestamp in seconds. */
  readonly amount: number;
  /** 8 random bytes in hexadecimal, by which the submitter recognizes the outcome. */
  readonly tag: string;
}

export interface BalanceControl extends Pick<Control, "tag"> {
  readonly type: "setBalance";
  readonly address: Hex;
  /** In wei. */
  readonly balance: bigint;
}

/** What the controls have changed. */
export interface Steering {
  /** The difference between the blocks' time and the chain's clock. */
  readonly offsetMs: number;
  /** The next block's timestamp; 0 if none is set. */
  readonly nextTimestamp: number;
  /** The blocks that are due also without transactions. */
  readonly owedBlocks: number;
}

export const UNSTEERED: Steering = { offsetMs: 0, nextTimestamp: 0, owedBlocks: 0 };

export const OWED_BLOCKS_MAX = 1_000;
/** The year 36812. Its milliseconds fit into a JavaScript date. */
export const TIMESTAMP_MAX = 2 ** 40;

const TYPES = ["mine", "increaseTime", "setNextTimestamp"] as const;
/** No accepted transaction type starts with this byte. */
const CONTROL_BYTE = 0x7d;

const typePart = mapped(
  u8,
  (tag) => {
    const type = TYPES[tag];
    if (type === undefined) throw new RangeError(`got control ${tag}, want less than ${TYPES.length}`);
    return type;
  },
  (type: Control["type"]) => TYPES.indexOf(type),
);
const controlCodec = codec("control", struct<Control>({ type: typePart, amount: u64, tag: hexOf<string>(8) }));

const BALANCE_TYPE = 3;
const balanceCodec = codec(
  "balance control",
  struct<Omit<BalanceControl, "type">>({
    address: prefixedHexOf(20),
    balance: mapped<Hex, bigint>(prefixedHexOf(32), BigInt, (wei) => `0x${wei.toString(16).padStart(64, "0")}`),
    tag: hexOf<string>(8),
  }),
);

export const controlPayload = (control: Control | BalanceControl): Bytes =>
  control.type === "setBalance"
    ? concatBytes(Uint8Array.of(CONTROL_BYTE, BALANCE_TYPE), balanceCodec.encode(control))
    : concatBytes(Uint8Array.of(CONTROL_BYTE), controlCodec.encode(control));

/** Null if the payload is no control. */
export function controlIn(payload: Bytes): Control | BalanceControl | null {
  if (payload[0] !== CONTROL_BYTE) return null;
  if (payload[1] === BALANCE_TYPE) {
    const decoded = balanceCodec.decode(payload.subarray(2));
    return decoded.ok ? { type: "setBalance", ...decoded.value } : null;
  }
  const decoded = controlCodec.decode(payload.subarray(1));
  return decoded.ok ? decoded.value : null;
}

/** With an L1, all ether must come from deposits. The control's block also shares a second with its parent. */
export const allowsBalanceControl = ({ rules, l1, blockSeconds }: EvmParams): boolean =>
  rules?.development === true && l1 === undefined && blockSeconds === 0;

/** Returns the new steering, or the reason for which the control changes nothing. */
export function steer(
  steering: Steering,
  { type, amount }: Control,
  nowMs: number,
  headSecond: number,
): Steering | string {
  const { offsetMs, nextTimestamp, owedBlocks } = steering;
  if (type === "mine")
    return owedBlocks + amount > OWED_BLOCKS_MAX
      ? `at most ${OWED_BLOCKS_MAX} requested blocks may wait`
      : { ...steering, owedBlocks: owedBlocks + amount };
  const second = type === "increaseTime" ? Math.max(nextTimestamp, (nowMs + offsetMs) / 1000) + amount : amount;
  if (second > TIMESTAMP_MAX) return `a timestamp must not exceed ${TIMESTAMP_MAX}`;
  if (type === "increaseTime")
    return { ...steering, offsetMs: offsetMs + 1000 * amount, nextTimestamp: nextTimestamp && nextTimestamp + amount };
  return amount > headSecond
    ? { ...steering, nextTimestamp: amount }
    : `the timestamp ${amount} is not later than the newest block's, ${headSecond}`;
}
