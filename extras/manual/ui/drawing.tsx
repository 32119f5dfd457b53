/** A diagram of the manual, in the theme's colours. */
import { useId } from "react";
import type { Box, Diagram } from "@/extras/manual/diagram";

const FRAMES = { node: "fill-panel stroke-edge", label: "fill-page", group: "fill-none stroke-edge" } as const;

export function Drawing({ width, height, boxes, lines }: Diagram) {
  const head = useId();
  return (
    <svg
      role="img"
      aria-label={boxes.map(({ text }) => text).join("; ")}
      width={width}
      height={height}
      viewBox={`0 0 ${width} ${height}`}
      className="mx-auto h-auto max-w-full"
    >
      <marker id={head} markerWidth={8} markerHeight={8} refX={8} refY={4} orient="auto-start-reverse">
        <path d="M0 0 8 4 0 8z" className="fill-muted" />
      </marker>
      {lines.map(({ points, arrow }) => {
        const path = points.map(({ x, y }) => `${x},${y}`).join(" ");
        return (
          <polyline
            key={path}
            points={path}
            className="fill-none stroke-muted"
            strokeDasharray={arrow.includes(".") ? "3 4" : undefined}
            markerStart={arrow.includes("<") ? `url(#${head})` : undefined}
            markerEnd={arrow.includes(">") ? `url(#${head})` : undefined}
          />
        );
      })}
      {boxes.map((box) => (
        <Framed key={`${box.x} ${box.y} ${box.text}`} {...box} />
      ))}
    </svg>
  );
}

function Framed({ kind, text, x, y, width, height }: Box) {
  const [left, top] = [x - width / 2, y - height / 2];
  const place = kind === "group" ? { x: left + 8, y: top + 11 } : ({ x, y, textAnchor: "middle" } as const);
  return (
    <>
      <rect x={left} y={top} width={width} height={height} rx={6} className={FRAMES[kind]} />
      <text {...place} dominantBaseline="central" fontSize={13} className="fill-ink">
        {text}
      </text>
    </>
  );
}
