/** The results of a search in the manual. */
import { countOf } from "@/lib/base/words";
import type { Found, Match } from "@/lib/page/manual/manual";

export function Matches({ inHeadings, inText }: Found) {
  const count = inHeadings.length + inText.length;
  return (
    <>
      <h1>{countOf(count, "section")} found</h1>
      {count === 0 && <p>Try fewer or shorter words.</p>}
      <Group name="In headings" matches={inHeadings} />
      <Group name="In the text" matches={inText} />
    </>
  );
}

function Group({ name, matches }: { readonly name: string; readonly matches: readonly Match[] }) {
  if (matches.length === 0) return null;
  return (
    <>
      <h2>{name}</h2>
      <ul>
        {matches.map(({ href, title, pageTitle, depth }) => (
          <li key={href}>
            <a href={href}>{title}</a> {depth > 1 && <span className="text-muted">in {pageTitle}</span>}
          </li>
        ))}
      </ul>
    </>
  );
}
