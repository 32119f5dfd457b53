/** Compiles the module and calls its exports. `npm run wasm` builds module.json from the Rust sources in this folder. */
import { fromBytes } from "ox/Hex";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Engine, Rehearsal, StateReader } from "@/extras/ethereum/engine/types";
import { fromBase64 } from "@/lib/base/base64";
import { nodeZlib } from "@/lib/base/builtins";
import type { Bytes } from "@/lib/base/bytes";
import { type Field, type FieldReader, LENGTH_BYTES, readFields, writeFields } from "./fields";
import built from "./module.json" with { type: "json" };

export type Invoke = (
  name: keyof Engine,
  fields: readonly Field[],
  reader?: StateReader,
  watch?: Rehearsal["watch"],
) => FieldReader;

type Exports = Record<keyof Engine, () => number> & {
  readonly memory: WebAssembly.Memory;
  allocate(length: number): number;
};

export async function loadModule(): Promise<Invoke> {
  const module = await WebAssembly.compile(await inflate(fromBase64(built.base64)));
  let idle: Invoke | undefined;
  return (...request) => {
    // An exception leaves the instance's stack and heap in an unknown state, so only a call that returns gives it back.
    const invoke = idle ?? instantiate(module);
    idle = undefined;
    try {
      const result = invoke(...request);
      idle = invoke;
      return result;
    } catch (cause) {
      if (!(cause instanceof WebAssembly.RuntimeError)) throw cause;
      throw new Error(`The EVM engine has trapped (${cause.message}). It may have run out of memory.`, { cause });
    }
  };
}

async function inflate(gzipped: Bytes): Promise<Bytes | ArrayBuffer> {
  // Node would load its streams and its HTTP client in each thread that starts an engine.
  if (nodeZlib !== undefined) return nodeZlib.gunzipSync(gzipped);
  return new Response(new Blob([gzipped]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}

function instantiate(module: WebAssembly.Module): Invoke {
  let currentReader: StateReader | undefined;
  let currentWatch: Rehearsal["watch"] | undefined;
  let found: Bytes = new Uint8Array();
  // A memory that grows has a new buffer. An address above 2 GiB arrives as a negative number.
  const memory = (at: number, length: number): Bytes => new Uint8Array(exported.memory.buffer, at >>> 0, length);
  const host = {
    find(at: number, length: number): number {
      const key = memory(at, length).slice();
      const value = currentReader?.get(key);
      if (value === undefined) throw new Damage(`The EVM's state lacks the key ${fromBytes(key)}.`);
      found = value;
      return value.length;
    },
    copy: (at: number): void => memory(at, found.length).set(found),
    watch: (recordedBytes: number): void => currentWatch?.(recordedBytes >>> 0),
    fail(at: number, length: number): never {
      const message = `The EVM engine ${new TextDecoder().decode(memory(at, length))}`;
      // host.rs checks every value that it reads, so no other panic comes from the storage.
      throw message.includes("does not match its hash") ? new Damage(message) : new Error(message);
    },
  };
  const exported = new WebAssembly.Instance(module, { host }).exports as Exports;
  return (name, fields, reader, watch) => {
    writeFields(fields, (length) => memory(exported.allocate(length), length));
    currentReader = reader;
    currentWatch = watch;
    const at = exported[name]() >>> 0;
    currentReader = undefined;
    currentWatch = undefined;
    const length = new DataView(exported.memory.buffer).getUint32(at, true);
    return readFields(memory(at + LENGTH_BYTES, length).slice());
  };
}
