/** Lays out the part of Mermaid's language that the manual uses. Mermaid itself needs a browser, and megabytes of scripts. */
import { graphlib, layout } from "@dagrejs/dagre";

interface Point {
  readonly x: number;
  readonly y: number;
}

/** A text around its centre. */
export interface Box extends Point {
  readonly kind: "node" | "label" | "group";
  readonly text: string;
  readonly width: number;
  readonly height: number;
}

export interface Line {
  readonly points: readonly Point[];
  /** As Mermaid writes it: `<` and `>` are arrowheads, and `.` makes it dashed. */
  readonly arrow: string;
}

export interface Diagram {
  readonly width: number;
  readonly height: number;
  readonly boxes: readonly Box[];
  readonly lines: readonly Line[];
}

/** Returns null if a statement is not understood. */
export function diagramOf(source: string): Diagram | null {
  const [kind = "", ...statements] = source.trim().split(/\s*\n\s*/);
  if (kind === "sequenceDiagram") return sequence(statements);
  return kind.startsWith("flowchart") ? flowchart(statements) : null;
}

const LETTER_PX = 6.6;
const ROW_PX = 44;
const COLUMN_PX = 240;

function boxOf(kind: Box["kind"], text: string, x = 0, y = 0): Box {
  const padding = kind === "label" ? 0 : 16;
  return { kind, text, x, y, width: text.length * LETTER_PX + 1.5 * padding, height: 18 + padding };
}

const NODE = /(\w+)\["([^"]*)"\]/g;
const EDGE = /^(\w+) (?:(<?--) "?(.+?)"? )?(<?-[-.]+>?)(?:\|(.+)\|)? (\w+)$/;

/** Always runs from top to bottom, because a page is narrow. */
function flowchart(statements: readonly string[]): Diagram | null {
  const graph = new graphlib.Graph({ compound: true });
  graph.setGraph({ ranksep: 48, nodesep: 30, marginx: 8, marginy: 8 });
  let group: string | undefined;
  for (const statement of statements) {
    const opened = /^subgraph (\w+)\[/.exec(statement)?.[1];
    for (const [, id = "", text = ""] of statement.matchAll(NODE)) {
      graph.setNode(id, boxOf(id === opened ? "group" : "node", text));
      if (group !== undefined) graph.setParent(id, group);
    }
    if (opened !== undefined || statement === "end") {
      group = opened;
      continue;
    }
    const [, from = "", start = "", within, end, after, to = ""] = EDGE.exec(statement.replace(NODE, "$1")) ?? [];
    if (!graph.hasNode(from) || !graph.hasNode(to)) return null;
    // dagre cannot end an edge at a group, so the edge aims at the first member, and is cut at the group's border.
    const label = { ...boxOf("label", within ?? after ?? ""), labelpos: "c", arrow: start + end, to };
    graph.setEdge(from, graph.children(to)?.[0] ?? to, label);
  }
  layout(graph);
  const edges: readonly (Box & Line & { readonly to: string })[] = graph.edges().map((edge) => graph.edge(edge));
  const nodes: readonly Box[] = graph.nodes().map((id) => graph.node(id));
  const lines = edges.map(({ points, arrow, to }) => ({ arrow, points: cutAt(graph.node(to), points) }));
  const { width, height } = graph.graph();
  return { width, height, lines, boxes: [...nodes, ...edges.filter(({ text }) => text !== "")] };
}

function cutAt({ kind, y, height }: Box, points: readonly Point[]): readonly Point[] {
  return kind === "group" ? points.slice(0, 1).flatMap((start) => [start, { x: start.x, y: y - height / 2 }]) : points;
}

function sequence(statements: readonly string[]): Diagram | null {
  const columns = new Map<string | undefined, number>();
  const boxes: Box[] = [];
  const lines: Line[] = [];
  let y = ROW_PX;
  for (const statement of statements) {
    const [, id, name] = /^participant (\w+) as (.+)$/.exec(statement) ?? [];
    if (name !== undefined) {
      columns.set(id, (columns.size + 0.3) * COLUMN_PX);
      boxes.push(boxOf("node", name, columns.get(id), ROW_PX / 2));
      continue;
    }
    const [, note, first, second, text = ""] = /^(Note over )?(\w+)(?:->>|,)(\w+): (.+)$/.exec(statement) ?? [];
    const [from, to] = [columns.get(first), columns.get(second)];
    if (from === undefined || to === undefined) return null;
    y += ROW_PX;
    boxes.push(boxOf(note === undefined ? "label" : "node", text, (from + to) / 2, y - 14));
    if (note !== undefined) continue;
    const loop = from === to ? [y, y + 10].map((at) => ({ x: from + 30, y: at })) : [];
    lines.push({ arrow: "->", points: [{ x: from, y }, ...loop, { x: to, y: loop.at(-1)?.y ?? y }] });
    y += 6;
  }
  const height = y + ROW_PX / 2;
  for (const x of columns.values())
    lines.push({ arrow: "-.-", points: [ROW_PX / 2, height].map((at) => ({ x, y: at })) });
  return { width: (columns.size - 0.4) * COLUMN_PX, height, boxes, lines };
}
