/** The results of a search in the manual. */

import { MATCHES_MAX, type Match } from "@/extras/manual/search";
import { countOf } from "@/lib/base/format";

export function Matches({ matches }: { readonly matches: readonly Match[] }) {
  const count = matches.length;
  return (
    <>
      <h1>{count === MATCHES_MAX ? `The best ${count} matches` : `${countOf(count, "section")} found`}</h1>
      {count === 0 && <p>Try fewer or other words.</p>}
      {matches[0]?.isPartial && <p>No section has every word. The sections with the most words come first.</p>}
      <Group name="Definitions" matches={matches.filter((match) => match.isDefinition)} />
      <Group name="Sections" matches={matches.filter((match) => !match.isDefinition)} />
    </>
  );
}

function Group({ name, matches }: { readonly name: string; readonly matches: readonly Match[] }) {
  if (matches.length === 0) return null;
  return (
    <>
      <h2>{name}</h2>
      <ul className="matches">
        {matches.map(({ href, title, pageTitle, depth, excerpt }) => (
          <li key={href}>
            <a href={href}>{title}</a> {depth > 1 && <span className="text-muted">in {pageTitle}</span>}
            <span className="block text-[0.875rem] text-muted">
              {/* biome-ignore lint/suspicious/noArrayIndexKey: The parts of an excerpt never move. */}
              {excerpt.map((part, at) => (at % 2 === 0 ? part : <mark key={at}>{part}</mark>))}
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}
