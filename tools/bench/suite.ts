/** The benchmarks that the manual shows, and the commands with which `npm run bench -- all` measures them. */

/**
 * In the order of their importance. Each name is also the name of a file in tools/bench/results/, and of a table in
 * docs/internals/benchmarks.md or in this folder's README.
 */
export const BENCHMARKS = [
  "beside",
  "distance",
  "library",
  "thin",
  "demo",
  "tabs",
  "api",
  "evm",
  "sealed",
  "seats",
  "timing",
  "relay",
  "bridge",
] as const;

export type Benchmark = (typeof BENCHMARKS)[number];

interface Plan {
  /** An estimate for two idle CPUs: the duration of the loads, and about ten seconds for each start of a table. */
  readonly minutes: number;
  /** Each is the name of a script in package.json, followed by its arguments. */
  readonly commands: readonly string[];
  /** The shortest command that reaches the same code. Its figures mean nothing. */
  readonly smoke: string;
}

const API_PARTS = "--parts paths,large,readers,overload";
const EVM_PARTS = "--parts transfers,latency";

export const SUITE: Readonly<Record<Benchmark, Plan>> = {
  beside: {
    minutes: 24,
    commands: ["bench beside --rates 50,500,4000 --seconds 8 --times 3"],
    smoke: "bench beside --rates 50 --seconds 1 --times 1",
  },
  distance: {
    minutes: 3,
    commands: ["bench beside --ways far --rates 800 --seconds 15 --times 3"],
    smoke: "bench beside --ways far --rates 50 --seconds 1 --times 1",
  },
  library: {
    minutes: 2,
    commands: ["bench beside --ways library --rates 50 --seconds 8 --times 3"],
    smoke: "bench beside --ways library --rates 50 --seconds 1 --times 1",
  },
  thin: {
    minutes: 8,
    commands: ["bench beside --ways thin --seconds 6 --times 3"],
    smoke: "bench beside --ways thin --loads 8x32000 --seconds 1 --times 1",
  },
  demo: {
    minutes: 2,
    commands: [
      "demo --seconds 10 --rate 50",
      "demo --seconds 10 --rate 50 --hidden",
      "demo --validators 7 --seconds 10 --rate 50 --hidden",
      "demo --validators 16 --seconds 20 --rate 50 --hidden",
    ],
    smoke: "demo --seconds 1 --rate 50",
  },
  tabs: { minutes: 9, commands: ["bench ui"], smoke: "bench ui --rows blocks --repeats 1 --seconds 2" },
  api: {
    minutes: 8,
    commands: [`bench api ${API_PARTS} --rates 500 --overload-seconds 120`],
    smoke: `bench api ${API_PARTS} --rates 50 --seconds 1 --times 1 --readers 20 --overload-seconds 3`,
  },
  evm: {
    minutes: 3,
    commands: [`bench evm ${EVM_PARTS}`],
    smoke: `bench evm ${EVM_PARTS} --times 1 --transfers 100 --seconds 1`,
  },
  sealed: { minutes: 2, commands: ["bench sealed --seconds 3"], smoke: "bench sealed --seats 4 --seconds 1" },
  seats: { minutes: 1, commands: ["bench seats --seconds 20"], smoke: "bench seats --seats 4 --seconds 1" },
  timing: { minutes: 2, commands: ["bench timing"], smoke: "bench timing --only healthy" },
  relay: { minutes: 4, commands: ["bench relay"], smoke: "bench relay --seconds 1" },
  bridge: { minutes: 2, commands: ["bench bridge --times 20"], smoke: "bench bridge --times 1" },
};

/** The commands of these benchmarks. A full run stores its results, and a smoke test stores nothing. */
export const commandsOf = (names: readonly Benchmark[], { smoke }: { readonly smoke: boolean }): readonly string[] =>
  names.flatMap((name) => (smoke ? [SUITE[name].smoke] : SUITE[name].commands.map((command) => `${command} --save`)));

/** The command as a developer would type it. */
export const typedCommand = (command: string): string => `npm run ${command.replace(" ", " -- ")}`;
