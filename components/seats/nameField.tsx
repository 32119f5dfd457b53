"use client";
/** The name of this validator, which can be changed until the table has started. */
import { Pencil } from "lucide-react";
import { type FormEvent, type KeyboardEvent, useEffect, useRef, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { isComposing } from "@/components/ui/isComposing";
import { localMemory } from "@/lib/page/state/browser/storages";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { describeNameError, rememberName } from "@/lib/trace/selectors/names";

/** What is wrong with a typed name, and a way to take a valid one. */
export function useNaming() {
  const { session } = useTab();
  const others = useTabState(({ members, self }) =>
    members.flatMap(({ seatKey, name }) => (seatKey === null || seatKey === self?.signingKey ? [] : [name])),
  );
  return {
    errorOf: (typed: string) => describeNameError(typed, others),
    take: (typed: string) => void session.rename(rememberName(localMemory(), typed)),
  };
}

export function NameField() {
  const { errorOf, take } = useNaming();
  const name = useTabState((state) => state.name);
  const [typed, setTyped] = useState<string | null>(null);
  const error = typed === null ? undefined : errorOf(typed);
  const isTyping = typed !== null;
  const change = useRef<HTMLButtonElement>(null);
  const hasTyped = useRef(false);
  // When the field closes, the button that opened it takes the focus back.
  useEffect(() => {
    if (!isTyping && hasTyped.current) change.current?.focus();
    hasTyped.current = isTyping;
  }, [isTyping]);

  function save(event: FormEvent): void {
    event.preventDefault();
    if (typed === null || error !== undefined) return;
    take(typed);
    setTyped(null);
  }

  if (typed === null)
    return (
      <p className="flex items-center gap-2">
        <span className="text-muted">You are</span> <b className="font-semibold">{name}</b>
        <Button ref={change} variant="ghost" size="icon" aria-label="Change your name" onClick={() => setTyped(name)}>
          <Pencil />
        </Button>
      </p>
    );
  return (
    <form onSubmit={save} noValidate className="w-full">
      <Field label="Your name" hint="Your name cannot be changed once the table has started." error={error}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              autoCapitalize="words"
              {...aria}
              autoFocus
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
              onKeyDown={({ key, nativeEvent }: KeyboardEvent) =>
                key === "Escape" && !isComposing(nativeEvent) && setTyped(null)
              }
            />
            <Button type="submit">Save</Button>
          </div>
        )}
      </Field>
    </form>
  );
}
