/**
 * `npm run wasm`: compiles the WebAssembly modules. With `--check`, it fails if the output differs from the committed
 * files.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { compileWasm, WASM_MODULES, WASM_TARGET } from "@/tools/build/wasm";
import { runWith } from "@/tools/help";

const OPTIONS = {
  module: { type: "choice", what: "the module to compile", of: ["all", ...Object.keys(WASM_MODULES)], default: "all" },
  check: { type: "flag", what: "write nothing, and fail if the compiled module differs from the committed one" },
} as const;

process.exitCode = await runWith("wasm", OPTIONS, async ({ check, module }) => {
  const files = compiled(module);
  if (files === null) return EXIT_UNAVAILABLE;
  for (const [path, text] of Object.entries(files)) {
    if (!check) writeFileSync(path, text);
    else if (readFileSync(path, "utf8").replaceAll("\r\n", "\n") !== text) {
      console.error(`${path} differs from this compiler's output. module.json names the compiler that built it.`);
      return 1;
    }
  }
  return 0;
});

function compiled(wanted: string): ReturnType<typeof compileWasm> | null {
  const modules = Object.entries(WASM_MODULES).filter(([name]) => wanted === "all" || wanted === name);
  try {
    return Object.fromEntries(modules.flatMap(([, each]) => Object.entries(compileWasm(each))));
  } catch (failure) {
    console.error(
      `${String(failure)}\nThis command requires Rust and its WebAssembly target: rustup target add ${WASM_TARGET}`,
    );
    return null;
  }
}
