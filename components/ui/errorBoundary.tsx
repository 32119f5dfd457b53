"use client";
/**
 * Error boundaries: an error in one part of the page is displayed in its place, with a way to continue, and does not
 * affect the other parts.
 */
import { Component, type ReactNode, useEffect } from "react";
import { useIsOutdated } from "@/lib/page/state/browser/outdated";
import { Button } from "./button";
import { CancelOpening } from "./loading";
import { toast } from "./toaster";
import { offerReload, Updated } from "./updated";

interface Props {
  readonly fallback: (error: Error, retry: () => void) => ReactNode;
  readonly children: ReactNode;
}

export class ErrorBoundary extends Component<Props, { readonly error: Error | null }> {
  override readonly state: { readonly error: Error | null } = { error: null };

  static getDerivedStateFromError(error: Error): { readonly error: Error } {
    return { error };
  }

  override render(): ReactNode {
    const { error } = this.state;
    return error === null ? this.props.children : this.props.fallback(error, () => this.setState({ error: null }));
  }
}

/** Whether the error is that of a part which the server no longer has, so that a retry cannot help. */
function useIsGone({ name, cause }: Error): boolean {
  return useIsOutdated() && (cause instanceof Error ? cause.name : name) === "ChunkLoadError";
}

interface BrokenProps {
  readonly title: string;
  /** What still works. */
  readonly text: string;
  readonly error: Error;
  readonly retry: readonly [label: string, act: () => void];
  readonly onExport?: () => void;
}

/** Replaces a whole view or page, with a button to export the trace for a bug report. */
export const Broken = ({ title, text, error, retry: [label, act], onExport }: BrokenProps) =>
  useIsGone(error) ? (
    <Updated />
  ) : (
    <div role="alert" className="mx-auto flex max-w-lg flex-col gap-4 p-8">
      <h2 className="font-semibold text-xl">{title}</h2>
      <p className="text-muted">{text}</p>
      <pre className="wrap-anywhere whitespace-pre-wrap rounded-md border border-line bg-panel p-3 font-mono text-xs">
        {error.message}
      </pre>
      <div className="flex gap-2">
        <Button variant="primary" onClick={act}>
          {label}
        </Button>
        {onExport !== undefined && <Button onClick={onExport}>Export the trace</Button>}
      </div>
    </div>
  );

interface GuardedProps {
  /** The name of the part, as the beginning of a sentence. */
  readonly what: string;
  readonly children: ReactNode;
}

/** For small parts beside the view: their error takes one line. */
export const Guarded = ({ what, children }: GuardedProps) => (
  <ErrorBoundary fallback={(error, retry) => <BrokenLine what={what} error={error} act={retry} />}>
    {children}
  </ErrorBoundary>
);

interface FailureProps extends Omit<GuardedProps, "children"> {
  readonly error: Error;
  readonly act: () => void;
}

function BrokenLine({ what, error, act: retry }: FailureProps) {
  const isGone = useIsGone(error);
  const { message } = error;
  if (isGone) return <Updated isSmall />;
  return (
    <div role="alert" className="flex min-h-12 items-center gap-3 px-4 py-2 text-sm">
      <span className="line-clamp-2 min-w-0" title={message}>{`${what} could not be displayed: ${message}`}</span>
      <Button size="sm" onClick={retry}>
        Retry
      </Button>
    </div>
  );
}

/** For parts that were just opened: reports why they did not open, and lets the user try again. */
export const Opened = ({ what, onClose, children }: GuardedProps & { readonly onClose: () => void }) => (
  <ErrorBoundary fallback={(error) => <Unopened what={what} error={error} act={onClose} />}>
    <CancelOpening value={onClose}>{children}</CancelOpening>
  </ErrorBoundary>
);

function Unopened({ what, error, act: close }: FailureProps) {
  const isGone = useIsGone(error);
  useEffect(() => {
    if (isGone) offerReload();
    else toast(`${what} did not open`, { description: error.message, id: what });
    close();
  }, [what, error, isGone, close]);
  return null;
}
