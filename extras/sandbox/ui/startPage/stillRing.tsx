/** The table of the start page before its validators run: the same places, drawn by the server. */
import { RingFrame } from "@/components/live/ringFrame";
import { CLOCK_BAND, CLOCK_RADIUS, chordOf, seatPoint } from "@/components/live/ringPlan";

const LIVING_SEATS = 4;
const SEATS = Array.from({ length: LIVING_SEATS }, (_, seat) => seat);
/** Of a seat, in units of the ring. */
const SEAT_SIZE = 62;

export const StillRing = () => (
  <RingFrame className="size-full">
    <svg aria-hidden viewBox="0 0 1000 1000" className="absolute inset-0 size-full" fill="none">
      <TableLinks />
      <circle cx="500" cy="500" r={CLOCK_RADIUS} stroke="var(--line)" strokeWidth={CLOCK_BAND} />
      {SEATS.map((seat) => {
        const { x, y } = seatPoint(seat, LIVING_SEATS);
        return (
          <circle key={seat} cx={x} cy={y} r={SEAT_SIZE} fill="var(--page)" stroke="var(--edge)" strokeWidth="4" />
        );
      })}
    </svg>
  </RingFrame>
);

/** Lines between neighbours. Those across would run round the clock and be taken for a part of it. */
export const TableLinks = () => (
  <g stroke="var(--edge)" strokeWidth="1.5" strokeOpacity="0.5">
    {SEATS.map((seat) => {
      const { from, control, to } = chordOf(seat, (seat + 1) % LIVING_SEATS, LIVING_SEATS);
      return <path key={seat} d={`M${from.x} ${from.y}Q${control.x} ${control.y} ${to.x} ${to.y}`} />;
    })}
  </g>
);
