/** The benchmarks that the manual shows, and the commands with which `npm run bench:all` measures them. */

/** Each name is also the name of a file in bench/, and of a table in docs/internals/benchmarks.md. */
export const BENCHMARKS = ["beside", "demo", "api", "evm", "sealed", "seats", "joining"] as const;

export type Benchmark = (typeof BENCHMARKS)[number];

interface Plan {
  /** An estimate for two idle CPUs: the duration of the loads, and about twelve seconds for each start of a table. */
  readonly minutes: number;
  /** Each is the name of a script in package.json, followed by its arguments. */
  readonly commands: readonly string[];
}

export const SUITE: Readonly<Record<Benchmark, Plan>> = {
  beside: { minutes: 13, commands: ["bench:beside --rates 50,500,2000,4000 --seconds 8 --times 3"] },
  demo: {
    minutes: 5,
    commands: [
      "demo --seconds 30 --rate 50",
      "demo --seconds 20 --rate 50 --hidden",
      "demo --seconds 60 --rate 500",
      "demo --validators 7 --seconds 20 --rate 50 --hidden",
      "demo --validators 16 --seconds 20 --rate 50 --hidden",
    ],
  },
  api: { minutes: 11, commands: ["bench:api --parts paths,large,readers,overload --rates 500,2000 --seconds 8"] },
  evm: { minutes: 5, commands: ["bench:evm"] },
  sealed: { minutes: 4, commands: ["bench:sealed"] },
  seats: { minutes: 1, commands: ["bench:seats --seconds 20"] },
  joining: { minutes: 2, commands: ["bench:joining"] },
};

/** The command as a developer would type it. */
export const typedCommand = (command: string): string => `npm run ${command.replace(" ", " -- ")}`;
