/** The options of a test's devnet. The command checks their ranges. */
import { inspect } from "node:util";
import type { Preset } from "@/lib/protocol/chain/params";

export interface DevnetOptions<Seats extends number = number, HasEvm extends boolean = boolean> {
  /** 1 to 16. Default: 4. */
  readonly seats?: Seats;
  /** Default: `fast`, with fewer empty blocks. */
  readonly preset?: Preset;
  /** Adds an Ethereum chain with funded accounts. */
  readonly evm?: HasEvm;
  /** Needs `evm`. Default: 31337, as in anvil and Hardhat. */
  readonly chainId?: number;
  /** Needs `evm`. Makes an extra Ethereum block at this interval. An idle chain makes empty blocks without it too. */
  readonly blockMs?: number;
  /** The port on 127.0.0.1. Default: a free one. */
  readonly port?: number;
  /** A folder in which the chain is kept and resumed, relative to the working directory. It is never deleted. */
  readonly data?: string;
  /** Further options of `roundtable devnet`, such as `["--l1"]`. */
  readonly args?: readonly string[];
  /** Its environment variables, such as `API_ORIGINS` or `LOG_LEVEL`. */
  readonly env?: Readonly<Record<string, string>>;
}

type Check = readonly [want: string, fits: (value: unknown) => boolean];

const isRecord = (value: unknown): boolean => typeof value === "object" && value !== null && !Array.isArray(value);
const INTEGER: Check = ["an integer", Number.isInteger];
const TEXT: Check = ["a string that is not empty", (value) => typeof value === "string" && value !== ""];
const CHECKS = new Map(
  Object.entries<Check>({
    seats: INTEGER,
    preset: TEXT,
    evm: ["true or false", (value) => typeof value === "boolean"],
    chainId: INTEGER,
    blockMs: INTEGER,
    port: INTEGER,
    data: TEXT,
    args: ["an array", Array.isArray],
    env: ["an object", isRecord],
  } satisfies Record<keyof DevnetOptions, Check>),
);

/** @throws TypeError for an unknown option, and for a value of the wrong type */
export function devnetArgs(options: DevnetOptions): readonly string[] {
  if (!isRecord(options)) throw new TypeError(`A devnet got ${inspect(options)}, want an object of options.`);
  for (const [name, value] of Object.entries(options)) checkOption(name, value);
  const { seats, preset = "fast", evm, chainId, blockMs, data, args = [] } = options;
  const values = Object.entries({ seats, preset, "chain-id": chainId, "block-ms": blockMs, data });
  const given = values.flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`));
  return ["--json", ...given, ...(evm ? ["--evm"] : []), ...args];
}

function checkOption(name: string, value: unknown): void {
  const check = CHECKS.get(name);
  if (check === undefined)
    throw new TypeError(`A devnet has no option "${name}". Its options are ${[...CHECKS.keys()].join(", ")}.`);
  const [want, fits] = check;
  if (value !== undefined && !fits(value))
    throw new TypeError(`The devnet's option ${name} is ${inspect(value)}, but must be ${want}.`);
}
