"use client";
/** The form to join a table by its code or link. */
import { useRouter } from "next/navigation";
import { type FormEvent, useState, useTransition } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { pathsOf } from "@/lib/page/state/chain/tableAddress";
import { pastedAddress } from "./pastedAddress";
import { useStartPage } from "./starting";

const isTable = (address: string | null): address is `/r/${string}` => address?.startsWith("/r/") === true;

export function JoinForm() {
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
