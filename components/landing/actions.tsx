"use client";
/** The ways in: start a table, open the sandbox, join by a code, or use a table from a program. */
import { SlidersHorizontal, Terminal } from "lucide-react";
import { Button } from "@/components/ui/button";
import { JoinForm } from "./joinForm";
import { Refused, useStart } from "./starting";

const LINK = "touchable flex items-center gap-1.5 py-1 underline-offset-4 hover:text-ink hover:underline";

export function Actions() {
  const { start, error, button } = useStart("Start a table");
  return (
    <div className="flex max-w-md flex-col gap-3">
      <div className="flex flex-wrap gap-3">
        <Button {...button} onClick={start} />
        {/* Very large letters need two lines on a phone. */}
        <Button asChild size="lg" className="h-auto min-h-11 max-w-full whitespace-normal">
          <a href="/sandbox">Try the sandbox</a>
        </Button>
      </div>
      {error !== null && <Refused error={error} />}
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
