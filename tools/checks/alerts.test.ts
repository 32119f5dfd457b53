import { expect, test } from "vitest";
import { read } from "./docPages";

test.each(["alerts", "validator-alerts", "relayer-alerts"])("every alert in %s.yml has a severity", (name) => {
  const alerts = read(`docs/monitoring/${name}.yml`).split("- alert: ").slice(1);
  expect(alerts.length).toBeGreaterThan(0);
  expect(alerts.filter((alert) => !/labels:\s+severity: (critical|warning)\n/.test(alert))).toEqual([]);
});
