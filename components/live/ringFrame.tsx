/** The largest square that fits, in which elements are placed by units of the ring. */
import type { CSSProperties, ReactNode } from "react";
import { cn } from "@/components/ui/cn";
import { type Point, RING_UNITS, SEAT_RADIUS } from "./ringPlan";

export const RingFrame = ({
  children,
  className,
}: {
  readonly children: ReactNode;
  readonly className?: string | undefined;
}) => (
  <div className={cn("flex min-h-0 min-w-0 items-center justify-center [container:ring/size]", className)}>
    <div className="relative aspect-square w-[min(100cqw,100cqh)] [container-type:inline-size]">{children}</div>
  </div>
);

/** The CSS position of a point of the ring. */
export const placeAt = ({ x, y }: Point): CSSProperties => ({
  left: `${(100 * x) / RING_UNITS}%`,
  top: `${(100 * y) / RING_UNITS}%`,
});

/** At a table of this size a seat shows its name only while it is pointed at, focused or selected. */
const CROWD_MIN = 17;
export const isCrowd = (n: number): boolean => n >= CROWD_MIN;

/** Diameter of a seat: smaller at larger tables, but always large enough to click. */
export const seatSize = (n: number): string =>
  n <= 6
    ? "clamp(2.75rem, 11.5cqw, 4.5rem)"
    : n <= 10
      ? "clamp(2.5rem, 9cqw, 3.5rem)"
      : isCrowd(n)
        ? `min(${Math.min(6.8, 0.9 * betweenSeats(n)).toFixed(2)}cqw, 2.75rem)`
        : "clamp(1.75rem, 6.8cqw, 2.75rem)";

/** Distance between neighbouring seats, in percent of the frame. */
const betweenSeats = (n: number): number => ((100 * 2 * SEAT_RADIUS) / RING_UNITS) * Math.sin(Math.PI / n);
