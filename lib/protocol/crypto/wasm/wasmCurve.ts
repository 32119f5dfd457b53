/** The curve's WebAssembly module, embedded in the script that imports this file. */
import { compileCurve, type WasmCurve } from "./bindings";
import built from "./module.json" with { type: "json" };

export const createWasmCurve = (): Promise<WasmCurve | undefined> => compileCurve(built.base64);

let loaded: Promise<WasmCurve | undefined> | undefined;

/** Returns the instance of the module that all validators in this thread share. */
export function loadWasmCurve(): Promise<WasmCurve | undefined> {
  loaded ??= createWasmCurve();
  return loaded;
}
