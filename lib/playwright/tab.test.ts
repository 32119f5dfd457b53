import { expectTypeOf, test } from "vitest";
import type { Validator } from "@/lib/devnet/validator";
import type { Tab } from "./tab";

test("the type of a tab accepts no lie, and a tab is still a validator", () => {
  expectTypeOf<{ type: "lie"; how: "censor" }>().not.toExtend<Parameters<Tab["inject"]>[0]>();
  expectTypeOf<{ type: "pause" }>().toExtend<Parameters<Tab["inject"]>[0]>();
  expectTypeOf<Tab>().toExtend<Validator>();
});
