/** What surrounds a page of the manual: the search field, the table of contents, and the page's headings. */
import type { ReactNode } from "react";
import { Mark } from "@/components/theme/mark";
import { ThemeToggle } from "@/components/theme/themeToggle";
import { Input } from "@/components/ui/field";
import { NeedsScripts } from "@/components/ui/needsScripts";
import type { Chapter, Entry, Page } from "@/extras/manual/manual";
import { VERSION } from "@/lib/base/version";
import { HOME } from "@/lib/server/published/addresses";

interface FrameProps {
  readonly chapters: readonly Chapter[];
  /** Undefined for search results and unknown addresses. */
  readonly page: Page | undefined;
  readonly query: string;
  readonly children: ReactNode;
}

/** The anchors of headings have no capitals. */
const TEXT_ID = "Text";

const SIDE = "sticky top-0 hidden max-h-dvh w-56 shrink-0 overflow-y-auto px-1 py-8 text-sm print:hidden!";

export function Frame({ chapters, page, query, children }: FrameProps) {
  const sections = [...(page?.headings.values() ?? [])].filter(({ depth }) => depth === 2);
  const contents = chapters.map(({ title, entries }) => (
    <details key={title} open={entries.some(({ href }) => href === page?.href)}>
      <summary className="touchable content-center py-1.5 font-medium">{title}</summary>
      <Links entries={entries} current={page?.href} />
    </details>
  ));
  return (
    <div className="mx-auto max-w-[88rem] px-5 sm:px-8 print:px-0">
      <a href={`#${TEXT_ID}`} className="absolute -top-20 rounded-md bg-panel px-4 py-2 focus:top-2 print:hidden">
        Skip to the text
      </a>
      <header className="flex flex-wrap items-center gap-x-4 gap-y-2 border-line border-b py-2.5 print:hidden">
        <a href="/" className="touchable flex items-center gap-2.5 font-semibold">
          <Mark /> Roundtable
        </a>
        <a href={HOME} className="touchable mr-auto flex items-center text-muted hover:text-ink">
          Manual {VERSION}
        </a>
        <NeedsScripts>
          <ThemeToggle />
        </NeedsScripts>
        <form action={HOME} className="w-full sm:w-56">
          <Input
            type="search"
            name="q"
            defaultValue={query}
            aria-label="Search the manual"
            placeholder="Search the manual"
          />
        </form>
      </header>
      <Folded name="Contents" className="lg:hidden">
        {contents}
      </Folded>
      {sections.length > 0 && (
        <Folded name="On this page" className="xl:hidden">
          <Links entries={sections} current={undefined} />
        </Folded>
      )}
      <div className="flex items-start gap-8 print:block">
        <nav aria-label="Contents" className={`${SIDE} lg:block`}>
          {contents}
        </nav>
        <main id={TEXT_ID} className="manual min-w-0 max-w-4xl flex-1 pt-8 pb-16 print:max-w-none print:p-0">
          {children}
        </main>
        {sections.length > 0 && (
          <nav aria-label="On this page" className={`${SIDE} xl:block`}>
            <p className="px-3 py-1.5 font-medium">On this page</p>
            <Links entries={sections} current={undefined} />
          </nav>
        )}
      </div>
    </div>
  );
}

interface FoldedProps {
  readonly name: string;
  readonly className: string;
  readonly children: ReactNode;
}

/** Replaces a side column in a narrow window. */
const Folded = ({ name, className, children }: FoldedProps) => (
  <nav aria-label={name} className={`border-line border-b print:hidden ${className}`}>
    <details>
      <summary className="py-3 font-medium">{name}</summary>
      <div className="pb-3 pl-4">{children}</div>
    </details>
  </nav>
);

function Links({ entries, current }: { readonly entries: readonly Entry[]; readonly current: string | undefined }) {
  return entries.map(({ title, href }) => (
    <a
      key={href}
      href={href}
      aria-current={href === current ? "page" : undefined}
      className="touchable wrap-anywhere flex items-center rounded-md px-3 py-1 text-muted hover:bg-hover aria-[current]:bg-chosen aria-[current]:text-ink"
    >
      {title}
    </a>
  ));
}
