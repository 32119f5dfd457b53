/** The name of a validator whose operator gave none. Every receipt has it for ever, so it says nothing about the machine. */
import { randomBytes } from "node:crypto";
import type { TabMemory } from "@/lib/validator/session/platform";

const KEY = "default-name";

/** Random, and the same at every start with this memory. */
export function defaultName(memory: TabMemory): string {
  const name = memory.getItem(KEY) ?? `validator-${randomBytes(3).toString("hex")}`;
  try {
    memory.setItem(KEY, name);
  } catch {
    // A validator must start on a full disk. A seat has its name in the genesis or in its amendment.
  }
  return name;
}
