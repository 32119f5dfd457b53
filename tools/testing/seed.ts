/** Test setup: in CI, property tests draw the same values in every run. Elsewhere a failure prints its random seed. */
if (process.env.CI) (await import("fast-check")).configureGlobal({ seed: 1 });

export {};
