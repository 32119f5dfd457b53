/**
 * What page and server agree on about a shared moment: an encrypted excerpt of a trace, which the server keeps for a
 * while without being able to read it. Its key stands in the link behind the `#`, which browsers do not send.
 */
import * as z from "zod/mini";
import { countField } from "./fields";

/** Encrypted bytes of one moment. Twenty seconds of 16 validators under load take about as much. */
export const MOMENT_BYTES_MAX = 1024 * 1024;
/** How long the server keeps one. */
export const MOMENT_KEPT_MS = 30 * 24 * 3_600_000;

const MOMENT_ID = /^[0-9a-z]{16}$/;
const momentIdField = z.string().check(z.regex(MOMENT_ID));

/** The response to `POST /api/moments`. */
export const sharedMomentSchema = z.strictObject({
  id: momentIdField,
  /** Milliseconds since the Unix epoch. */
  untilMs: countField,
});
export type SharedMoment = z.output<typeof sharedMomentSchema>;
