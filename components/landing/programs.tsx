"use client";
/** How a program uses a table: in its own page, over HTTP, with the SDK, and as a validator. Each command works as pasted on another machine. */
import { useSyncExternalStore } from "react";
import { useOrigins } from "@/components/navigation/origins";
import { CopyButton } from "@/components/ui/copyButton";
import { installCommands, npxCommand } from "@/lib/base/npmCommands";

export interface ProgramsProps {
  /** The origin of the request, as the server sees it. */
  readonly origin: string;
  /** The paths of this server's packages; null on the development server, which offers none. */
  readonly packagePath: string | null;
  readonly sdkPath: string | null;
}

interface Way {
  readonly title: string;
  readonly text: string;
  readonly code: string;
}

const waysAt = (origin: string, { packagePath, sdkPath }: ProgramsProps): readonly Way[] => [
  {
    title: "Create a table with the HTTP API enabled",
    text: "The response contains the table's code and URL.",
    code: `curl -s '${origin}/api/rooms' \\
  -H 'content-type: application/json' \\
  -d '{"seats":4,"api":true}'`,
  },
  {
    title: "Submit a transaction and stream final blocks",
    text: "Use your own table's code.",
    code: `table='${origin}/api/v1/tables/7QK4MZ2X'
curl -s $table/transactions \\
  -d '{"text":"pay Ada 5"}'
curl -sN "$table/stream/blocks?bodies=1"`,
  },
  {
    title: "Run a validator without a browser",
    text: "Use your own table's code. Each input line is submitted as a transaction. Requires Node 20.19 or newer; 24 is recommended.",
    code: `${packagePath === null ? "npm run validator --" : `${npxCommand(origin + packagePath)} validator`} --stdin --room "${origin}/r/7QK4MZ2X"`,
  },
  {
    title: "Install the SDK",
    text: "The module roundtable-sdk submits transactions and verifies every response, in Node and in browsers. Commit the downloaded file.",
    code: sdkPath === null ? "npm run sdk" : installCommands(origin + sdkPath).join("\n"),
  },
];

const never = () => () => undefined;

export function Programs(props: ProgramsProps) {
  // The browser knows its origin even behind a proxy that does not forward the host or the scheme.
  const opened = useSyncExternalStore(
    never,
    () => window.location.origin,
    () => props.origin,
  );
  const origin = useOrigins()?.[0] ?? opened;
  return (
    <section id="program" tabIndex={-1} aria-labelledby="program-title" className="scroll-mt-6 outline-none">
      <h2 id="program-title" className="font-semibold text-xl tracking-tight">
        Use it from a program
      </h2>
      <p className="mt-1 text-muted">
        Every response about a final block includes a proof. On Windows, run the curl examples in Git Bash.
      </p>
      <p className="mt-1 text-muted">
        Your own web app can run a validator in each user’s tab: see{" "}
        <a href="/docs/sequencer/app" className="text-ink underline underline-offset-4">
          Build an app
        </a>
        .
      </p>
      <ul className="mt-4 grid gap-4 lg:grid-cols-2">
        {waysAt(origin, props).map(({ title, text, code }) => (
          <li key={title} className="flex min-w-0 flex-col rounded-lg border border-line bg-panel p-4">
            <div className="flex items-start justify-between gap-2">
              <h3 className="font-medium">{title}</h3>
              <CopyButton text={code} label={`Copy: ${title}`} size="icon" variant="ghost" className="-mt-1 -mr-1" />
            </div>
            <p className="text-muted text-sm">{text}</p>
            <pre className="mt-3 whitespace-pre-wrap font-mono text-xs leading-5 wrap-anywhere">{code}</pre>
          </li>
        ))}
      </ul>
    </section>
  );
}
