/** Limits that keep one client from using up a server. A test's own server or devnet has no client but that test. */
import { OWNED_PRIVATE_VARIABLE } from "@/lib/base/owned";

/** Finite, because limits appear in JSON and in arithmetic. */
const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export const forStrangers = (limit: number): number => (process.env[OWNED_PRIVATE_VARIABLE] === "1" ? NO_LIMIT : limit);
