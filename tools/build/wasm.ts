/**
 * Compiles the WebAssembly modules. The results are committed, so Rust is not needed to run or test the project. A given
 * Rust version produces the same bytes in any folder, so a committed module can be checked against its sources.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { ROOT } from "@/lib/cli/tools";

interface WasmModule {
  readonly folder: string;
  /** The name of cargo's output. */
  readonly file: string;
  readonly isGzipped: boolean;
  readonly rustFlags?: readonly string[];
}

export const WASM_MODULES = {
  curve: {
    folder: resolve(ROOT, "lib/protocol/crypto/wasm"),
    file: "roundtable_curve.wasm",
    isGzipped: false,
    // SIMD speeds up the constant-time table lookups. A runtime without SIMD refuses the module, and uses noble.
    rustFlags: ["-Ctarget-feature=+simd128"],
  },
  evm: {
    folder: resolve(ROOT, "extras/ethereum/engine/wasm"),
    file: "roundtable_evm.wasm",
    isGzipped: true,
    // By default, k256 uses 64-bit limbs here. WebAssembly has no 128-bit product, so those are much slower.
    rustFlags: ['--cfg=cpubits="32"'],
  },
} as const satisfies Record<string, WasmModule>;

export const WASM_TARGET = "wasm32-unknown-unknown";
const OUT = resolve(ROOT, ".cache/wasm");
const LICENSE_FILES = ["LICENSE-MIT", "LICENSE", "LICENSE.txt", "LICENSES/MIT.txt"];
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;

interface Crate {
  readonly name: string;
  readonly version: string;
  readonly manifest_path: string;
  readonly license: string | null;
  readonly authors: readonly string[];
  readonly repository: string | null;
}

/**
 * Returns the contents of the generated files, by path.
 * @throws Error if Rust or its WebAssembly target is missing
 */
export function compileWasm({ folder, file, isGzipped, rustFlags = [] }: WasmModule): Readonly<Record<string, string>> {
  const crates = linkedCrates(folder);
  // Panic messages contain source paths, which must not depend on the machine.
  const paths = crates.map(({ manifest_path, name }) => `--remap-path-prefix=${dirname(manifest_path)}=${name}`);
  const flags = [...paths, ...rustFlags];
  output(folder, "cargo", ["build", "--locked", "--release", "--target", WASM_TARGET, "--target-dir", OUT], flags);
  const code = readFileSync(join(OUT, WASM_TARGET, "release", file));
  const path = join(folder, "module.json");
  const built = {
    compiler: output(folder, "rustc", ["--version"]).trim(),
    sources: wasmSourcesFingerprint(folder),
    base64: (isGzipped ? gzipped(code, path) : code).toString("base64"),
  };
  return {
    [path]: `${JSON.stringify(built, null, 2)}\n`,
    [join(folder, "LICENSES.txt")]: crates.map(licenseOf).join("\n"),
  };
}

/** The output of zlib depends on its version and on the CPU, so unchanged code keeps its committed compression. */
function gzipped(code: Buffer, committedPath: string): Buffer {
  if (existsSync(committedPath)) {
    const committed = Buffer.from(JSON.parse(readFileSync(committedPath, "utf8")).base64, "base64");
    if (gunzipSync(committed).equals(code)) return committed;
  }
  return gzipSync(code, { level: 9 });
}

/** The SHA-256 of the Rust sources, independent of the checkout's line endings. */
export function wasmSourcesFingerprint(folder: string): string {
  const rust = readdirSync(folder).filter((name) => name.endsWith(".rs"));
  const names = ["Cargo.toml", "Cargo.lock", ...rust.toSorted()];
  const texts = names.map((name) => readFileSync(join(folder, name), "utf8").replaceAll("\r\n", "\n"));
  return createHash("sha256").update(JSON.stringify(texts)).digest("hex");
}

/** The crates that are linked into the module, without build-time dependencies. */
function linkedCrates(folder: string): readonly Crate[] {
  const metadata = ["metadata", "--locked", "--format-version=1", `--filter-platform=${WASM_TARGET}`];
  const { packages } = JSON.parse(output(folder, "cargo", metadata)) as { readonly packages: readonly Crate[] };
  const tree = ["tree", "--locked", "--prefix=none", "--edges=normal,no-proc-macro", `--target=${WASM_TARGET}`];
  const linked = output(folder, "cargo", tree).split("\n");
  return packages.filter(({ name, version }) => linked.includes(`${name} v${version}`));
}

/** Uses the MIT license if a crate offers a choice. Quotes the manifest of a crate that has no license file. */
function licenseOf({ name, version, manifest_path, license, authors, repository }: Crate): string {
  const file = LICENSE_FILES.map((each) => join(dirname(manifest_path), each)).find(existsSync);
  if (file === undefined && license === null) throw new Error(`The crate ${name} names no license.`);
  const text =
    file === undefined
      ? `License: ${license}\nAuthors: ${authors.join(", ")}\nSource and license text: ${repository}`
      : readFileSync(file, "utf8").replaceAll("\r\n", "\n").trim();
  return `===== ${name} ${version} =====\n\n${text}\n`;
}

const output = (cwd: string, program: string, args: readonly string[], flags: readonly string[] = []): string =>
  execFileSync(program, args, {
    cwd,
    encoding: "utf8",
    maxBuffer: MAX_OUTPUT_BYTES,
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, CARGO_ENCODED_RUSTFLAGS: flags.join("\x1f") },
  });
