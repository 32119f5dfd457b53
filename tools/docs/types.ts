/** Reads the exported types of source files and their docstrings, through the TypeScript compiler. */
import { basename, dirname, resolve } from "node:path";
import { API, type Checker, type Symbol as TypeSymbol } from "typescript/sync";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";

export interface Compiler {
  readonly checker: Checker;
  /** @param file one of the files that were compiled */
  exportsOf(file: string): readonly TypeSymbol[];
}

/** Compiles the files, calls `read`, and stops the compiler's process. */
function withCompiler<T>(files: readonly string[], read: (compiler: Compiler) => T): T {
  const api = new API({ cwd: ROOT });
  try {
    const { options } = api.parseConfigFile(resolve(ROOT, "tsconfig.json"));
    const roots = files.map((file) => resolve(ROOT, file));
    const program = api.createProgram(roots, options);
    const { checker } = program.getProject();
    const exportsOf = (file: string): readonly TypeSymbol[] => {
      const source = present(program.getSourceFile(resolve(ROOT, file)), file);
      return checker.getExportsOfModule(present(checker.getSymbolAtLocation(source), `the module ${file}`));
    };
    return read({ checker, exportsOf });
  } finally {
    api.close();
  }
}

export interface Declared {
  readonly name: string;
  /** The declaration's source text on one line, without comments and `readonly`. */
  readonly source: string;
  readonly description: string;
  readonly tags: readonly { readonly name: string; readonly text: string }[];
  /** The members of an interface or a class, without those inherited from JavaScript's own types. */
  readonly members: readonly Declared[];
}

/** The exports of the files, by name. If different exports share a name, each is listed only with its folder: `browser/createTable`. */
export const readDeclared = (files: readonly string[]): ReadonlyMap<string, Declared> =>
  withCompiler(files, ({ checker, exportsOf }) => {
    const describe = (symbol: TypeSymbol, members: readonly Declared[] = []): Declared => ({
      name: symbol.name,
      source: (symbol.declarations[0]?.resolve()?.getText() ?? "")
        .replace(/\/\*\*.*?\*\/|\breadonly /gs, "")
        .replace(/\s+/g, " ")
        .replace(/(?<=\() |, (?=\))/g, "")
        .replace(/;( \}|$)/g, "$1"),
      description: checker.getDocumentationCommentOfSymbol(symbol),
      tags: checker.getJsDocTagsOfSymbol(symbol).map(({ name, text = "" }) => ({ name, text })),
      members,
    });
    const membersOf = (symbol: TypeSymbol): readonly Declared[] =>
      checker
        .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
        .filter(isOurs)
        .map((member) => describe(member));
    const all = files.flatMap((file) =>
      exportsOf(file).map((symbol) => ({ file, declared: describe(symbol, membersOf(symbol)) })),
    );
    const isAmbiguous = ({ name, source }: Declared): boolean =>
      all.some(({ declared }) => declared.name === name && declared.source !== source);
    return new Map(
      all.map(({ file, declared }) => [
        isAmbiguous(declared) ? `${basename(dirname(file))}/${declared.name}` : declared.name,
        declared,
      ]),
    );
  });

/** False for a member of a built-in type, such as `Error.stack` or `Uint8Array.length`. */
const isOurs = ({ declarations }: TypeSymbol): boolean => !declarations.some(({ path }) => path.endsWith(".d.ts"));
