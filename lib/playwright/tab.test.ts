import { expectTypeOf, test } from "vitest";
import type { Validator } from "@/lib/scenarios/driver/validator";
import type { Fault } from "@/lib/trace/fault";
import type { Tab } from "./tab";

declare const tab: Tab;
type Accepted<Given extends Fault> = Parameters<typeof tab.inject<Given>>[0];

test("the type of a tab accepts no lie, but any variable of the type Fault, and a tab is still a validator", () => {
  expectTypeOf<Accepted<{ type: "lie"; how: "censor" }>>().toBeNever();
  expectTypeOf<{ type: "pause" }>().toExtend<Accepted<{ type: "pause" }>>();
  expectTypeOf<Fault>().toExtend<Accepted<Fault>>();
  expectTypeOf<Tab>().toExtend<Validator>();
});
