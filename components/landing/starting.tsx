"use client";
/** What the parts of the start page share: its extensions, the options of a new table, and the request that starts it. */
import { useRouter } from "next/navigation";
import { createContext, type ReactNode, useContext, useEffect, useState } from "react";
import type { ButtonProps } from "@/components/ui/button";
import { err } from "@/lib/base/result";
import type { PageExtension } from "@/lib/page/state/extension";
import { fourPath, QUARTERS } from "@/lib/page/state/joining/fourAddress";
import { rememberStarter } from "@/lib/page/state/joining/starter";
import { emptyForm, errorsOf, firstErrorOf, type TableForm } from "@/lib/page/state/joining/tableForm";
import type { UserError } from "@/lib/trace/texts/userError";

/** Apart from the page's first scripts, because it includes the parser of the response. */
const loadCreateTable = () => import("@/lib/page/state/joining/createTable");
/** It is loaded this long after the page, while the server still has it: after an upgrade it may have others. */
const SETTLED_MS = 5_000;

interface StartPage {
  readonly extensions: readonly PageExtension[];
  readonly form: TableForm;
  change(changes: Partial<TableForm>): void;
}

const Context = createContext<StartPage>({ extensions: [], form: emptyForm, change: () => undefined });

export function StartPageProvider({
  extensions,
  children,
}: Pick<StartPage, "extensions"> & { readonly children: ReactNode }) {
  const [form, setForm] = useState(emptyForm);
  useEffect(() => {
    const timer = setTimeout(() => void loadCreateTable().catch(() => undefined), SETTLED_MS);
    return () => clearTimeout(timer);
  }, []);
  return (
    <Context value={{ extensions, form, change: (changes) => setForm({ ...form, ...changes }) }}>{children}</Context>
  );
}

export const useStartPage = () => useContext(Context);

/** The state of one button that starts the table. @param isFour true: with four seats, which one page shows side by side */
export function useStart(label: string, isFour = false) {
  const router = useRouter();
  const chosen = useStartPage().form;
  const form = isFour ? { ...chosen, seats: QUARTERS, byInvitation: false } : chosen;
  const [error, setError] = useState<UserError | null>(null);
  const [isAsking, setAsking] = useState(false);
  useEffect(() => {
    const ready = () => setAsking(false);
    // Back may show this page from the browser's cache, as it was while the table started.
    window.addEventListener("pagehide", ready);
    return () => window.removeEventListener("pagehide", ready);
  }, []);

  async function start(): Promise<void> {
    setAsking(true);
    setError(null);
    const created = await loadCreateTable()
      .then(({ createTable }) => createTable(fetch, form))
      .catch((cause: unknown) => err(unasked(cause)));
    if (created.ok) {
      const { code, starter } = created.value;
      rememberStarter(code, starter);
      // The router would keep this page's content security policy, which allows no frames.
      return isFour ? window.location.assign(fourPath(code)) : router.push(`/r/${code}`);
    }
    setError(created.error);
    setAsking(false);
  }

  const formError = firstErrorOf(errorsOf(form));
  const button: ButtonProps = {
    variant: "primary",
    size: "lg",
    disabled: isAsking || formError !== undefined,
    children: isAsking ? "Starting…" : error === null ? label : "Try again",
  };
  return { start: () => void start(), error, formError, button };
}

const unasked = (cause: unknown): UserError => ({
  code: "unreachable",
  detail: String(cause),
  title: "The server cannot be reached",
  text: "Part of this page failed to load, so no table was created. Try again in a moment, or reload the page.",
  action: "retry",
});

export const Refused = ({ error }: { readonly error: UserError }) => (
  <div role="alert" className="rounded-md border border-fail/40 bg-fail/8 p-3 text-sm">
    <p className="font-medium">{error.title}</p>
    <p className="text-muted">{error.text}</p>
    <p className="mt-1 break-words font-mono text-faint text-xs">
      {error.code}: {error.detail}
    </p>
  </div>
);
