"use client";
/** Copies a text and confirms it in place. If the browser refuses, the text is displayed for manual copying. */
import { Check, Copy } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { Button, type ButtonProps } from "./button";
import { copyText } from "./copyText";

/** Milliseconds for which the tick is displayed. */
const TICK_MS = 1_500;

export function CopyButton({
  text,
  label,
  children,
  icon = <Copy />,
  ...rest
}: ButtonProps & { readonly text: string | (() => string); readonly label: string; readonly icon?: ReactNode }) {
  const [copied, setCopied] = useState(false);
  const [refused, setRefused] = useState<string | null>(null);
  useEffect(() => {
    if (!copied) return;
    const timer = setTimeout(() => setCopied(false), TICK_MS);
    return () => clearTimeout(timer);
  }, [copied]);
  async function copy(button: HTMLElement): Promise<void> {
    const wanted = typeof text === "string" ? text : text();
    if (await copyText(wanted, button)) setCopied(true);
    else setRefused(wanted);
  }
  if (refused !== null)
    return (
      <textarea
        readOnly
        ref={selectAll}
        rows={2}
        aria-label={`${label}: select the text and copy it manually`}
        value={refused}
        className="min-w-0 max-w-full rounded-md border border-edge/70 bg-page p-2 font-mono text-xs"
      />
    );
  return (
    <Button aria-label={copied ? "Copied" : label} onClick={({ currentTarget }) => void copy(currentTarget)} {...rest}>
      {copied ? <Check className="text-final" /> : icon}
      {children}
    </Button>
  );
}

function selectAll(field: HTMLTextAreaElement | null): void {
  field?.focus();
  field?.select();
}
