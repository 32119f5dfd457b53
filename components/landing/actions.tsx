"use client";
/** The ways in: start a table, see four validators side by side, open the sandbox, join by a code, or use a table from a program. */
import { LayoutGrid, SlidersHorizontal, Terminal } from "lucide-react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { JoinForm } from "./joinForm";
import { Refused, useStart } from "./starting";

const LINK = "touchable flex items-center gap-1.5 py-1 underline-offset-4 hover:text-ink hover:underline";
/** The query is FITS_FOUR. */
const IF_FOUR_FITS = "[@media(width<73rem)_or_(height<36rem)]:hidden";

export function Actions() {
  const { start, error, formError, button } = useStart("Start a table");
  const four = useStart("Four side by side", true);
  const refusal = error ?? four.error;
  return (
    <div className="flex flex-col gap-3 *:max-w-md">
      <div className="flex max-w-none! flex-wrap gap-3">
        <Button {...button} onClick={start} />
        <Button {...four.button} variant="secondary" className={IF_FOUR_FITS} onClick={four.start}>
          <LayoutGrid /> {four.button.children}
        </Button>
        {/* Very large letters need two lines on a phone. */}
        <Button asChild size="lg" className="h-auto min-h-11 max-w-full whitespace-normal">
          <a href="/sandbox">Try the sandbox</a>
        </Button>
      </div>
      {(formError ?? four.formError) !== undefined && (
        <p className={cn("text-fail text-sm", formError === undefined && IF_FOUR_FITS)}>
          <a href="#start" className="underline underline-offset-4">
            {formError === undefined ? "An option is invalid for four seats." : "An option is invalid."}
          </a>{" "}
          {formError ?? four.formError}
        </p>
      )}
      {refusal !== null && <Refused error={refusal} />}
      <div className="mb-3 flex flex-wrap gap-x-6 text-muted text-sm [&_svg]:size-4 [&_svg]:shrink-0">
        <a href="#start" className={LINK}>
          <SlidersHorizontal aria-hidden /> Options
        </a>
        <a href="#program" className={LINK}>
          <Terminal aria-hidden /> Use it from a program
        </a>
      </div>
      <JoinForm />
    </div>
  );
}
