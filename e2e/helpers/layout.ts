/** Finds the parts of a first screen that are cut off, or that cover each other. */
import type { Frame, Locator, Page } from "@playwright/test";

/** Sizes inside a browser's frame: two quarters of a screen, a half, a phone on its side, and a laptop. */
export const WINDOWS = [
  { width: 960, height: 430 },
  { width: 720, height: 340 },
  { width: 683, height: 650 },
  { width: 844, height: 340 },
  { width: 1_366, height: 650 },
] as const;

/** The frames of "Four side by side" in windows of 1920 × 950, 1440 × 790 and 1366 × 650. */
export const QUARTERS = [
  { width: 958, height: 450 },
  { width: 718, height: 370 },
  { width: 681, height: 298 },
] as const;

interface Part {
  readonly name: string;
  readonly box: Box;
  /** What the window and the part's scrolling ancestors leave in sight. */
  readonly clip: Box;
  /** The same, with what a person can bring into sight by scrolling, and without an intended ellipsis. */
  readonly reach: Box;
}

type Box = Pick<DOMRect, "left" | "right" | "top" | "bottom">;

/** The box of a line is higher than its letters, and that of a round seat has empty corners. */
const SLACK_PX = 4;

const sharedOf = (a: Box, b: Box) => ({
  width: Math.min(a.right, b.right) - Math.max(a.left, b.left),
  height: Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top),
});
const meets = (a: Box, b: Box): boolean => Math.min(...Object.values(sharedOf(a, b))) > SLACK_PX;

function isCut(box: Box, clip: Box): boolean {
  const { width, height } = sharedOf(box, clip);
  return box.right - box.left - width > 1 || box.bottom - box.top - height > SLACK_PX;
}

const inSight = ({ box, clip }: Part): Box => ({
  left: Math.max(box.left, clip.left),
  top: Math.max(box.top, clip.top),
  right: Math.min(box.right, clip.right),
  bottom: Math.min(box.bottom, clip.bottom),
});

function errorsOf(all: readonly Part[], limit: "clip" | "reach"): string[] {
  const parts = all.filter(({ box, clip }) => meets(box, clip));
  return parts.flatMap((part, at) => [
    ...(isCut(part.box, part[limit]) ? [`“${part.name}” is cut off`] : []),
    ...parts
      .slice(0, at)
      .flatMap((other) => (meets(inSight(other), inSight(part)) ? [`“${part.name}” covers “${other.name}”`] : [])),
  ]);
}

/** Checks each line of text, each seat and each field. */
export const layoutProblems = async (page: Page | Frame): Promise<string[]> =>
  errorsOf(await partsOf(page.locator("body")), "clip");

/** Menus, dialogs, toasts and the bars that stay in sight, which may cover what lies below them. */
const LAYERS = "[role=dialog], [role=alertdialog], [role=menu], [data-sonner-toast], .sticky";

/**
 * As {@link layoutProblems}, for any state of a page. Layers and views may scroll, but not a tile's first screen. The whole page
 * may scroll only downwards, in a view other than Live.
 */
export async function stateProblems(page: Page | Frame): Promise<string[]> {
  const outer = await page.evaluate(outerProblems);
  const layers = await Promise.all([page.locator("body"), ...(await page.locator(LAYERS).all())].map(partsOf));
  return [...outer, ...layers.flatMap((parts) => errorsOf(parts, "reach"))];
}

/** Runs in the page. */
function outerProblems(): string[] {
  const { scrollWidth, scrollHeight } = document.documentElement;
  const mayScroll = document.querySelector("[data-live], main > section > :is(iframe, [data-quarter])") === null;
  const scrolls = scrollWidth > window.innerWidth || (scrollHeight > window.innerHeight && !mayScroll);
  const outside = [...document.querySelectorAll("[role=dialog], [role=menu]")].filter((layer) => {
    const { left, top, right, bottom } = layer.getBoundingClientRect();
    return Math.min(left, top, window.innerWidth - right, window.innerHeight - bottom) < -1;
  });
  return [...(scrolls ? ["the page scrolls"] : []), ...outside.map(({ role }) => `a ${role} leaves the window`)];
}

/** Empty if the layer has closed meanwhile. */
const partsOf = (layer: Locator): Promise<Part[]> => layer.evaluateAll(partsIn, LAYERS);

/** Runs in the page. */
function partsIn([layer]: Element[], layers: string): Part[] {
  function limitsOf(element: Element): Pick<Part, "clip" | "reach"> {
    const [clip, reach] = [{ ...whole }, { ...whole }];
    reach.bottom = Math.max(whole.bottom, document.documentElement.scrollHeight);
    const outers: Element[] = [];
    for (let outer: Element | null = element; outer !== null; outer = outer.parentElement) outers.unshift(outer);
    const isFirstScreen = element.closest("[data-tiled], [aria-label='Newest blocks']") && !element.closest("table");
    for (const outer of outers) {
      const { overflowX, overflowY, textOverflow, position } = getComputedStyle(outer);
      if (position === "fixed") for (const it of [clip, reach]) Object.assign(it, whole);
      const box = outer.getBoundingClientRect();
      const isShortened = textOverflow === "ellipsis";
      for (const [start, end, overflow, mayGoOn] of [
        ["left", "right", overflowX, isShortened || (outer.scrollWidth > outer.clientWidth && overflowX === "auto")],
        ["top", "bottom", overflowY, overflowY === "auto"],
      ] as const) {
        if (overflow === "visible") continue;
        const fits = box[start] >= reach[start] - 1 && box[end] <= reach[end] + 1;
        for (const it of [clip, reach])
          [it[start], it[end]] = [Math.max(it[start], box[start]), Math.min(it[end], box[end])];
        if (mayGoOn && fits && (!isFirstScreen || outer.scrollTop > 0)) [reach[start], reach[end]] = [-1e6, 1e6];
      }
    }
    return { clip, reach };
  }
  const whole = { left: 0, top: 0, right: window.innerWidth, bottom: window.innerHeight };
  return [...(layer?.querySelectorAll("*") ?? [])].flatMap((element) => {
    if (!element.checkVisibility({ visibilityProperty: true }) || element.closest("svg, [role=tooltip]")) return [];
    if (element.closest(`body, ${layers}`) !== layer) return [];
    if (element.matches("button[data-seat], textarea"))
      return [{ name: element.ariaLabel ?? "", box: element.getBoundingClientRect().toJSON(), ...limitsOf(element) }];
    return [...element.childNodes].flatMap((node) => {
      if (!(node instanceof Text) || node.data.trim() === "") return [];
      const range = document.createRange();
      range.selectNode(node);
      const limits = limitsOf(element);
      // A line that ends in an ellipsis has a second box, for its visible part, which starts at the same point.
      return [...range.getClientRects()]
        .filter((box, at, all) => box.x !== all[at - 1]?.x || box.y !== all[at - 1]?.y)
        .map((box) => ({ name: node.data, box: box.toJSON(), ...limits }));
    });
  });
}
