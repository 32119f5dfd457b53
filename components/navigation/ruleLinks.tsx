"use client";
/** A text in which each rule's ID, such as P8, links to that rule in the manual. */
import { useRoutes } from "./routes";

export function RuleLinks({ text }: { readonly text: string }) {
  // A sandbox in a frame or on a file server has no manual.
  if (useRoutes() === null) return text;
  return text.split(/\b(P\d+)\b/).map((part, at) =>
    at % 2 === 0 ? (
      part
    ) : (
      // The link opens another tab, because this tab may be a validator.
      <a
        // biome-ignore lint/suspicious/noArrayIndexKey: The parts of a text have no identity.
        key={at}
        href={`/docs/rules/${part}`}
        target="_blank"
        rel="noreferrer"
        title={`Rule ${part} in the manual`}
        className="underline underline-offset-2 hover:text-ink"
      >
        {part}
      </a>
    ),
  );
}
