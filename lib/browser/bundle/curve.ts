/** Takes the place of lib/protocol/crypto/wasm/wasmCurve.ts in validator.js, so that the page and the worker share one download. */
import { fetchCurve } from "@/lib/validator/worker/lateCurve";

let url = "";

export function setCurveUrl(given: string): void {
  url = given;
}

export const loadWasmCurve = () => fetchCurve(url);
