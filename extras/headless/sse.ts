/** The events of the signaling server's stream, for Node, which has no EventSource. stream.ts connects. */
import { readEvents as readAny, type ServerSentEvent } from "@/lib/base/sse";

/** Forty times the snapshot of a full room; a longer event is an error. */
const EVENT_CHARS_MAX = 4 * 1024 * 1024;

/** @param onBlock called for every event and comment @throws RangeError on an event that is too long, and on a stream of junk */
export const readEvents = (
  chunks: AsyncIterable<Uint8Array>,
  onBlock: () => void = () => {},
): AsyncGenerator<ServerSentEvent> => readAny(chunks, new TextDecoder(), { charsMax: EVENT_CHARS_MAX, onBlock });
