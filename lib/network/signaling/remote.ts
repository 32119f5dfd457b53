/**
 * What a presenter's page and phone say to each other. The server passes the last word of each side on to the other; both
 * know the id of their pairing from a QR code.
 */
import * as z from "zod/mini";
import { countField, textField } from "./fields";

const REMOTE_ID = /^[0-9a-f]{32}$/;
export const isRemoteId = (id: string): boolean => REMOTE_ID.test(id);

/** Bytes of one word. */
const WORD_BYTES_MAX = 4_096;
export const sideField = z.enum(["page", "phone"]);
export type Side = z.output<typeof sideField>;

/** `POST /api/remotes/:id`. `word`: JSON of a screen or a tap. */
export const saySchema = z.strictObject({ side: sideField, word: textField(WORD_BYTES_MAX) });

/** The response to `GET /api/remotes/:id?side=…&after=…`: what the other side said last; null if that is not new. */
export const heardSchema = z.strictObject({ number: countField, word: z.nullable(textField(WORD_BYTES_MAX)) });
export type Heard = z.output<typeof heardSchema>;

/** What the phone shows. */
export const screenSchema = z.strictObject({
  /** The scenario; null before the first. */
  title: z.nullable(textField(200)),
  said: textField(2_000),
  /** `reading`: the lesson waits to be moved on. `over`: the scenario is. `ended`: the presentation is. */
  state: z.enum(["waiting", "running", "reading", "over", "ended"]),
  /** The title of the scenario that follows; null after the last. */
  next: z.nullable(textField(200)),
  /** Taps that have reached the page, so that it answers each with a new word. Absent once it has `ended`. */
  taps: z.optional(countField),
});
export type Screen = z.output<typeof screenSchema>;

/** What the phone asks for. `here`: it has opened its page. The count makes each tap another word. */
export const tapSchema = z.strictObject({ tap: z.enum(["here", "on"]), count: countField });
export type Tap = z.output<typeof tapSchema>;
