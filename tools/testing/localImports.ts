/**
 * A Vite plugin that makes a module read each of its imports once. Vitest otherwise calls a getter at every use of an import,
 * which V8 cannot inline. The result is the same, because the sources have no import cycles and never reassign an export.
 * A test replaces an export with `vi.mock`, because `vi.spyOn` would come too late.
 */
import type { Plugin } from "vitest/config";

/** An import of the project's own code. The compiler has already removed the types, and put each import on one line. */
const NAMED_IMPORT = /^import \{(.+)\} from ("[@.]\.?\/.+");$/gm;
/** Vitest rewrites the imports of a test file that mocks a module. */
const LEFT_ALONE = /\.test\.tsx?$|\/node_modules\//;

export const localImports: Plugin = {
  name: "local-imports",
  transform(source, path) {
    if (LEFT_ALONE.test(path)) return null;
    const code = source.replace(
      NAMED_IMPORT,
      (_, names: string, from: string, at: number) =>
        `import * as $import${at} from ${from}; const {${names.replaceAll(" as ", ": ")}} = $import${at};`,
    );
    // No line has moved, so the source map still holds.
    return { code, map: null };
  },
};
