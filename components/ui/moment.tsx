/** A time in the browser's time zone, with UTC as its tooltip. */
import { formatDate, formatPreciseClock, formatUtc } from "@/lib/page/selectors/clockText";

export interface MomentProps {
  /** Milliseconds since the Unix epoch. */
  readonly atMs: number;
  /** Includes the date. */
  readonly withDate?: boolean;
}

export const Moment = ({ atMs, withDate = false }: MomentProps) => (
  <time dateTime={new Date(atMs).toISOString()} title={formatUtc(atMs)}>
    {withDate ? formatDate(atMs) : formatPreciseClock(atMs)}
  </time>
);
