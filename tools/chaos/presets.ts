/** The presets of the chaos runs. Rounds of two minutes are too slow for their time limits. */
import { PRESET_NAMES } from "@/lib/protocol/chain/params";

export const CHAOS_PRESETS = PRESET_NAMES.filter((name) => name !== "whitepaper");
