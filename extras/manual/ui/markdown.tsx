/** Draws a page's Markdown as elements, because the content security policy forbids markup in strings. */
import type { MarkedToken, Token, Tokens } from "marked";
import { createElement, Fragment, type ReactNode, useId } from "react";
import { CopyButton } from "@/components/ui/copyButton";
import type { Box, Diagram } from "@/extras/manual/diagram";
import { diagramOf } from "@/extras/manual/diagram";
import { highlight } from "@/extras/manual/highlight";
import { known, type Page } from "@/extras/manual/manual";
import { targetOf } from "@/lib/server/published/addresses";

export const Markdown = ({ page }: { readonly page: Page }) => drawAll(page.tokens, page);

/** The parts never move, so they need no keys. */
const together = (parts: readonly ReactNode[]): ReactNode => createElement(Fragment, null, ...parts);

const drawAll = (tokens: readonly Token[], page: Page): ReactNode =>
  together(
    known(tokens).map((token, at) =>
      tokens[at - 1]?.raw === "<kbd>" ? createElement("kbd", null, token.raw) : draw(token, page),
    ),
  );

const TAGS = {
  paragraph: "p",
  list_item: "li",
  blockquote: "blockquote",
  strong: "strong",
  em: "em",
  del: "del",
} as const;

function draw(token: MarkedToken, page: Page): ReactNode {
  switch (token.type) {
    case "text":
      return token.tokens === undefined ? token.text : drawAll(token.tokens, page);
    case "escape":
      return token.text;
    case "codespan":
      return <code>{token.text}</code>;
    case "code":
      return drawCode(token);
    case "heading": {
      const id = page.headings.get(token)?.anchor;
      return createElement(`h${token.depth}`, { id }, <a href={`#${id}`}>{drawAll(token.tokens, page)}</a>);
    }
    case "link":
      return drawLink(token, page);
    case "image":
      return drawImage(token.href, token.text, page);
    case "list":
      return createElement(
        token.ordered ? "ol" : "ul",
        { start: token.start || undefined },
        drawAll(token.items, page),
      );
    case "table":
      return drawTable(token, page);
    case "html":
      return drawHtml(token.raw, page);
    case "br":
    case "hr":
      return createElement(token.type);
    case "space":
    case "def":
    case "checkbox":
      return null;
    default:
      return createElement(TAGS[token.type], null, drawAll(token.tokens, page));
  }
}

/** The server has no sources, so a link to one names its path, unless the link's text does. */
function drawLink({ href, text, tokens }: Tokens.Link, page: Page): ReactNode {
  const target = targetOf(href, page.path);
  const drawn = drawAll(tokens, page);
  if ("href" in target) return <a href={target.href}>{drawn}</a>;
  return (
    <span title={`In a checkout: ${target.sourcePath}`}>
      {drawn}
      {!text.includes("/") && (
        <span className="text-muted">
          {" "}
          (<code>{target.sourcePath}</code>)
        </span>
      )}
    </span>
  );
}

const Wide = ({ children }: { readonly children: ReactNode }) => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: What scrolls has to be reachable by keyboard.
  <div tabIndex={0} className="min-w-0 flex-1 overflow-x-auto print:overflow-visible">
    {children}
  </div>
);

const COLOURS = { keyword: "text-attest", string: "text-final", comment: "text-muted" } as const;

function drawCode({ lang, text }: Tokens.Code): ReactNode {
  const diagram = lang === "mermaid" ? diagramOf(text) : null;
  if (diagram !== null) return <Drawing {...diagram} />;
  const runs = highlight(text, lang).map((run) =>
    run.kind === undefined ? run.text : createElement("span", { className: COLOURS[run.kind] }, run.text),
  );
  return (
    <div className="flex items-start rounded-md border border-line bg-panel p-1">
      <Wide>
        <pre className="px-2 py-1.5 font-mono text-sm">{together(runs)}</pre>
      </Wide>
      <CopyButton variant="ghost" size="icon" label="Copy the code" text={text} className="print:hidden" />
    </div>
  );
}

function drawTable({ header, rows }: Tokens.Table, page: Page): ReactNode {
  const drawCell = (cell: Tokens.TableCell) =>
    createElement(
      cell.header && cell.text !== "" ? "th" : "td",
      { align: cell.align ?? "left" },
      drawAll(cell.tokens, page),
    );
  const drawRow = (cells: readonly Tokens.TableCell[]) => <tr>{together(cells.map(drawCell))}</tr>;
  return (
    <Wide>
      <table>
        <thead>{drawRow(header)}</thead>
        <tbody>{together(rows.map(drawRow))}</tbody>
      </table>
    </Wide>
  );
}

function drawImage(link: string, alt: string, page: Page, className?: string): ReactNode {
  const target = targetOf(link, page.path);
  // biome-ignore lint/performance/noImgElement: The image optimiser is off.
  return <img src={"href" in target ? target.href : link} alt={alt} loading="lazy" className={className} />;
}

/** The manual's HTML is comments, keys, anchors, and dark pictures with a light source. Anything else is shown as text. */
function drawHtml(html: string, page: Page): ReactNode {
  const attribute = (name: string): string => html.split(` ${name}="`)[1]?.split('"')[0] ?? "";
  if (html.startsWith("<a id=")) return <span id={attribute("id")} />;
  if (!html.startsWith("<picture>")) return /^\s*<(!--|\/?kbd>|\/a>)/.test(html) ? null : html;
  return (
    <p>
      {drawImage(attribute("srcset"), attribute("alt"), page, "dark:hidden")}
      {drawImage(attribute("src"), attribute("alt"), page, "hidden dark:block")}
    </p>
  );
}

const FRAMES = { node: "fill-panel stroke-edge", label: "fill-page", group: "fill-none stroke-edge" } as const;

/** A diagram of the manual, in the theme's colours. */
function Drawing({ width, height, boxes, lines }: Diagram) {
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
