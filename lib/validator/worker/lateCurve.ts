/**
 * Downloads the curve's WebAssembly module while a tab's validator already runs. The module is half as large as the
 * worker's code, and noble gives the same results meanwhile. The bundler's `import()` would block the worker.
 */
import { hashWith } from "@/lib/protocol/crypto/hash";
import { compileCurve, type WasmCurve } from "@/lib/protocol/crypto/wasm/bindings";

/** Joining takes less time. A tab that still has no block is in a lobby, and its server may be gone later. */
const AT_LATEST_MS = 5_000;
/** One request a minute is no load on a server that is recovering. */
const RETRY_MS = 60_000;

export interface LateCurve {
  current(): WasmCurve | undefined;
  /** Starts the download, unless it has started. Absent where the module is embedded. */
  load?(): void;
}

/** @throws if the download fails */
export async function fetchCurve(url: string): Promise<WasmCurve | undefined> {
  const response = await fetch(url);
  return compileCurve(((await response.json()) as { readonly base64: string }).base64);
}

export function createLateCurve(url: string): LateCurve {
  let curve: WasmCurve | undefined;
  let hasStarted = false;
  async function download(): Promise<void> {
    try {
      curve = await fetchCurve(url);
      if (curve !== undefined) hashWith(curve.sha256);
    } catch {
      setTimeout(download, RETRY_MS);
    }
  }
  function load(): void {
    if (!hasStarted) void download();
    hasStarted = true;
  }
  setTimeout(load, AT_LATEST_MS);
  return { current: () => curve, load };
}
