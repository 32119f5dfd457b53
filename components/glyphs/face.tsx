/** A pattern computed from a validator's key, in the colour of the newest block that it is known to have voted for. */
import { memo } from "react";
import { cn } from "@/components/ui/cn";
import { FACE_SIZE, faceOf } from "@/lib/trace/selectors/hashes";
import { hashStyle } from "./hash";

export interface FaceProps {
  /** The signing key, hexadecimal. */
  readonly signingKey: string;
  /** Hash of that block; null if unknown. */
  readonly head: string | null;
  readonly className?: string;
}

export const Face = memo(({ signingKey, head, className }: FaceProps) => (
  <svg
    aria-hidden
    viewBox={`0 0 ${FACE_SIZE} ${FACE_SIZE}`}
    shapeRendering="crispEdges"
    className={cn("keep-colors", head === null ? "text-faint" : "hash-ink", className)}
    style={head === null ? undefined : hashStyle(head)}
  >
    <path d={faceOf(signingKey).reduce((path, { x, y }) => `${path}M${x} ${y}h1v1h-1z`, "")} fill="currentColor" />
  </svg>
));
