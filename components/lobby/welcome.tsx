"use client";
/** Asks a guest for a name, and then names the seat. The tab holds its seat meanwhile, so a program need not type. */
import { type FormEvent, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { handFocusOn } from "@/components/ui/focusReturn";
import { isGivenName } from "@/lib/page/selectors/names";
import type { Lobby } from "@/lib/page/state/joining/lobby";
import { useTabState } from "@/lib/page/state/useTab";
import { NameField, useNaming } from "./nameField";

export function Welcome({ lobby }: { readonly lobby: Lobby }) {
  const name = useTabState((state) => state.name);
  const [hasAnswered, setAnswered] = useState(false);
  const seat = lobby.seats.find(({ taken }) => taken?.isSelf)?.seat;
  if (isGivenName(name) && !hasAnswered && !lobby.isFounding)
    return <Question given={name} onAnswered={() => setAnswered(true)} />;
  return (
    <div className="flex flex-col items-center">
      {seat !== undefined && <h2 className="font-semibold text-2xl tracking-tight">{`You have seat ${seat}`}</h2>}
      {!lobby.isFounding && <NameField />}
    </div>
  );
}

function Question({ given, onAnswered }: { readonly given: string; readonly onAnswered: () => void }) {
  const { faultOf, take } = useNaming();
  const [typed, setTyped] = useState("");
  const fault = typed === "" ? undefined : faultOf(typed);
  function save(event: FormEvent): void {
    event.preventDefault();
    if (fault !== undefined) return;
    if (typed !== "") take(typed);
    onAnswered();
  }
  return (
    <form ref={handFocusOn} onSubmit={save} noValidate className="flex flex-col gap-3">
      <h2 className="font-semibold text-2xl tracking-tight">Who is joining?</h2>
      <Field label="Your name" hint={`Everyone at the table sees it. Without one, you are ${given}.`} fault={fault}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              {...aria}
              autoComplete="given-name"
              enterKeyHint="done"
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
            <Button type="submit" variant="primary">
              Save
            </Button>
          </div>
        )}
      </Field>
    </form>
  );
}
