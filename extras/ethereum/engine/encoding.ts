/** The arguments and results that several exports of the module share, in the order of the Rust sources in wasm/. */
import type { AccountOverride, Call, Execution, Log, Metering } from "./types";
import { type Field, type FieldReader, flagOf, listOf, optionalOf } from "./wasm/fields";
import { SKIP_BYTE_WORK, SKIP_WORK, TARIFF, type Tariff, UNPAID_WORK_MAX } from "./work";

const UNLIMITED = Number.MAX_SAFE_INTEGER;

export function meteringFields(metering: Metering | undefined): readonly Field[] {
  if (metering === undefined) return [flagOf(false), UNLIMITED, UNLIMITED, 0, 0, ...tariffFields(undefined)];
  const workMax = Math.min(Math.max(1, Math.ceil(metering.workMax)), UNLIMITED);
  return [flagOf(metering.keyless), workMax, UNPAID_WORK_MAX, SKIP_WORK, SKIP_BYTE_WORK, ...tariffFields(TARIFF)];
}

export const tariffFields = (tariff: Tariff | undefined): readonly Field[] =>
  optionalOf(tariff, ({ byteWork, surchargeMax, weights }) => [
    byteWork,
    surchargeMax,
    ...listOf(weights, (pair) => pair),
  ]);

const one = (field: Field): readonly Field[] => [field];

export function callFields(call: Call): readonly Field[] {
  const { from, to, data, value, gas, gasPrice, accessList = [], authorizations = [], precompiles = [] } = call;
  return [
    ...[from, to ?? "0x", data, value, gas, gasPrice],
    ...listOf(accessList, ({ address, storageKeys }) => [address, storageKeys.length, ...storageKeys]),
    ...listOf(authorizations, ({ chainId, address, nonce, yParity, r, s }) => [chainId, address, nonce, yParity, r, s]),
    flagOf(call.seesBaseFee),
    ...optionalOf(call.blobBaseFee, one),
    ...listOf(precompiles, ({ address, source }) => [address, ...optionalOf(source, one)]),
    ...tariffFields(call.tariff),
    call.rawBytes ?? 0,
    ...overrideFields(call.overrides ?? []),
  ];
}

export const overrideFields = (overrides: readonly AccountOverride[]): readonly Field[] =>
  listOf(overrides, ({ address, balance, nonce, code, clearsStorage, slots }) => [
    address,
    ...[balance, nonce, code].flatMap((value) => optionalOf(value, one)),
    flagOf(clearsStorage),
    ...listOf(slots, (pair) => pair),
  ]);

export const readLog = ({ hex, list }: FieldReader): Log => ({ address: hex(), topics: list(hex), data: hex() });

export function readNewState({ hex, bytes, list }: FieldReader): Pick<Execution, "stateRoot" | "changes"> {
  return { stateRoot: hex(), changes: { written: list(() => [bytes(), bytes()] as const), obsolete: list(bytes) } };
}
