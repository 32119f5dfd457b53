"use client";
/** The ways in: start a table, see four validators side by side, open the sandbox, join by a code, or use a table from a program. */
import { LayoutGrid, SlidersHorizontal, Terminal } from "lucide-react";
import { useRouter } from "next/navigation";
import { type FormEvent, useState, useTransition } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Field, Input } from "@/components/ui/field";
import { addressIn, tableLinkIn, visible } from "@/lib/base/pasted";
import type { ViewPaths } from "@/lib/page/state/chain/tableAddress";
import { pathsOf } from "@/lib/page/state/chain/tableAddress";
import { fourPath, keyStartsIn } from "@/lib/page/state/joining/fourAddress";
import { destinationOf } from "@/lib/page/state/joining/roomCode";
import { Refused, useStart, useStartPage } from "./starting";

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

const isTable = (address: string | null): address is `/r/${string}` => address?.startsWith("/r/") === true;

/** The form to join a table by its code or link. */
function JoinForm() {
  const router = useRouter();
  const [typed, setTyped] = useState("");
  const [tried, setTried] = useState(false);
  const [isOpening, startOpening] = useTransition();
  const where = pastedAddress(typed, pathsOf(useStartPage().extensions));
  const error = tried && where === null ? "A code has 8 letters and digits, like 7QK4 MZ2X." : undefined;

  function join(event: FormEvent): void {
    event.preventDefault();
    setTried(true);
    if (isTable(where)) startOpening(() => router.push(where));
    // The router would keep this page's content security policy, which allows no frames.
    else if (where !== null) window.location.assign(where);
  }

  return (
    <form onSubmit={join} noValidate>
      <Field label="Join with a code" hint="You can also paste the full link." error={error}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              {...aria}
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
              placeholder="7QK4 MZ2X"
              autoComplete="off"
              autoCapitalize="characters"
              enterKeyHint="go"
              className="font-mono uppercase placeholder:normal-case"
            />
            <Button type="submit" className="h-9" aria-disabled={isOpening}>
              {isOpening ? "Joining …" : "Join"}
            </Button>
          </div>
        )}
      </Field>
    </form>
  );
}

// Where "Join with a code" leads: to a table, or to any other page of Roundtable whose link was pasted.

/** One slash, because two precede a host's name. */
const PAGE = /(?<!\/)\/(r|four|m|remote|replay|sandbox|docs)(?![\w-])([^\s>]*)/i;

/** An address on this server; null if the text has neither a link nor a code. */
export function pastedAddress(typed: string, extra: readonly ViewPaths[] = []): string | null {
  const text = visible(typed);
  // A server's path prefix may look like a page.
  const [, name = "r", rest = ""] = /\/r\//i.test(text) ? [] : (PAGE.exec(text) ?? []);
  const page = name.toLowerCase();
  if (page === "r") return destinationOf(text, extra);
  if (page !== "four") return addressIn(`/${page}${rest}`);
  const link = tableLinkIn(text.replace(/\/four\//i, "/r/"));
  return link && `${fourPath(link.code, keyStartsIn(link.query))}${link.identity && `#${link.identity}`}`;
}
