/** A page of the manual, or with `?q=` the sections that match. The address is a key of a map, and never a file's path. */
import type { Metadata } from "next";
import { type Page, servedManual } from "@/extras/manual/manual";
import { servedSearch } from "@/extras/manual/search";
import { Frame } from "@/extras/manual/ui/frame";
import { Markdown } from "@/extras/manual/ui/markdown";
import { Matches } from "@/extras/manual/ui/matches";
import { HOME } from "@/lib/server/published/addresses";
import "./manual.css";

interface Props {
  readonly params: Promise<{ readonly path?: string[] }>;
  readonly searchParams: Promise<{ readonly q?: string | string[] }>;
}

async function requested({ params, searchParams }: Props): Promise<{ query: string; page: Page | undefined }> {
  const { path = [] } = await params;
  const query = String((await searchParams).q ?? "").trim();
  return { query, page: query === "" ? servedManual().pages.get([HOME, ...path].join("/")) : undefined };
}

export async function generateMetadata(props: Props): Promise<Metadata> {
  const { query, page } = await requested(props);
  return { title: query === "" ? (page?.title ?? "No such page") : `Search: ${query}` };
}

export default async function ManualPage(props: Props) {
  const { query, page } = await requested(props);
  const text = page === undefined ? <Missing /> : <Markdown page={page} />;
  return (
    <Frame chapters={servedManual().chapters} page={page} query={query}>
      {query === "" ? text : <Matches matches={(await servedSearch())(query)} />}
    </Frame>
  );
}

/** proxy.ts sets the status. */
const Missing = () => (
  <>
    <h1>The manual has no such page</h1>
    <p>
      Search for the topic, or choose from <a href={HOME}>all pages</a>.
    </p>
  </>
);
