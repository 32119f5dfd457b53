"use client";

/**
 * The field for a transaction: any text, which the table only orders. Enter submits it, Shift+Enter begins a new line.
 */

import { ArrowUp } from "lucide-react";
import { type FormEvent, type KeyboardEvent, useId } from "react";
import { Button } from "@/components/ui/button";
import { VERBATIM } from "@/components/ui/field";
import { isComposing } from "@/components/ui/isComposing";
import { Switch } from "@/components/ui/switch";
import { sendSealedText } from "@/lib/page/state/actions/sealing";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { usePayments } from "@/lib/page/state/hooks/usePayments";
import { useSealChoice } from "@/lib/page/state/hooks/useSealing";
import { draftRefusal } from "@/lib/page/state/transactions/draft";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { SealHint, SealSwitch } from "./sealSwitch";
import { useSubmit } from "./useSubmit";

/** Visible lines; more are scrolled. */
const LINES_SHOWN_MAX = 6;

export interface ComposerProps {
  readonly id: string;
  readonly onSubmitted?: () => void;
  readonly autoFocus?: boolean;
}

export function Composer({ id, onSubmitted, autoFocus = false }: ComposerProps) {
  const tab = useTab();
  const seal = { choice: useSealChoice(), hintId: useId() };
  const { text, setText, submit } = useSubmit();
  const refusal = useTabState(draftRefusal);
  const isOff = refusal !== null;
  // A space alone is mostly meant for the view, which it freezes.
  const isBlank = text.trim() === "";

  async function send(): Promise<void> {
    if (await submit((typed) => (seal.choice.isOn ? sendSealedText(tab, typed) : tab.submit(typed)))) onSubmitted?.();
  }

  function onSubmit(event: FormEvent): void {
    event.preventDefault();
    if (!isBlank && !isOff) void send();
  }

  return (
    <form onSubmit={onSubmit} className="flex flex-wrap items-end gap-2">
      <textarea
        id={id}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={onKeyDown}
        rows={Math.min(LINES_SHOWN_MAX, text.split("\n").length)}
        wrap="off"
        {...VERBATIM}
        placeholder={refusal ?? "A transaction: any text"}
        aria-label="A transaction"
        autoComplete="off"
        // biome-ignore lint/a11y/noAutofocus: Only where somebody has just asked for a place to type.
        autoFocus={autoFocus}
        disabled={isOff}
        enterKeyHint="send"
        className="min-h-10 pointer-coarse:min-h-11 min-w-0 flex-[1_1_13rem] tiled:min-h-8 tiled:basis-0 tiled:py-1 resize-none rounded-md border border-edge/70 bg-page px-3 py-2 text-ink leading-normal transition-colors [scrollbar-width:none] placeholder:text-faint hover:border-edge disabled:border-line disabled:bg-transparent"
      />
      <div className="ml-auto flex flex-wrap justify-end gap-2">
        <SealSwitch {...seal} className={seal.choice.isOn ? "tiled:h-8" : "tiled:hidden"} />
        <Button
          type="submit"
          variant="primary"
          disabled={isOff || isBlank}
          className="h-10 tiled:h-8 tiled:min-h-8 tiled:px-2"
        >
          <ArrowUp /> <span className="tiled:sr-only">Submit</span>
        </Button>
        <SamplePayments className="tiled:hidden" />
      </div>
      <SealHint {...seal} className="-mt-1 w-full text-right tiled:sr-only low:md:sr-only" />
    </form>
  );
}

/** A tile has no room for the switches beside its field. */
export function ComposerSwitches() {
  const seal = { choice: useSealChoice(), hintId: useId() };
  return (
    <div className="flex flex-wrap items-center gap-x-3">
      <SamplePayments />
      <SealSwitch {...seal} />
      <SealHint {...seal} />
    </div>
  );
}

function SamplePayments({ className }: { readonly className?: string }) {
  const { isOn, canSet, set } = usePayments();
  const title = "Submits a text such as “Ada pays Ben 5” for each block.";
  if (useIsBeside()) return null;
  return (
    <Switch label="Sample payments" title={title} isOn={isOn} disabled={!canSet} onChange={set} className={className} />
  );
}

function onKeyDown(event: KeyboardEvent<HTMLTextAreaElement>): void {
  const { key, shiftKey, nativeEvent, currentTarget } = event;
  if (isComposing(nativeEvent)) return;
  if (key === "Escape") currentTarget.blur();
  if (key !== "Enter" || shiftKey) return;
  event.preventDefault();
  if (!event.repeat) currentTarget.form?.requestSubmit();
}
