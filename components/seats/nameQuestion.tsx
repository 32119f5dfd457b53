"use client";
/** Asks a guest for a name. An empty answer keeps the given one. */
import { type FormEvent, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";

interface NameQuestionProps {
  readonly given: string;
  readonly errorOf: (typed: string) => string | undefined;
  readonly take: (typed: string) => void;
  readonly onReplied: () => void;
}

export const NameQuestion = (props: NameQuestionProps) => (
  <div className="flex flex-col gap-3">
    <h2 className="font-semibold text-2xl tracking-tight">Who is joining?</h2>
    <NameForm {...props} submit="Save" />
  </div>
);

/** @param submit the label of its button */
export function NameForm({ given, errorOf, take, onReplied, submit }: NameQuestionProps & { readonly submit: string }) {
  const [typed, setTyped] = useState("");
  const error = typed === "" ? undefined : errorOf(typed);
  function save(event: FormEvent): void {
    event.preventDefault();
    if (error !== undefined) return;
    if (typed !== "") take(typed);
    onReplied();
  }
  return (
    <form onSubmit={save} noValidate>
      <Field label="Your name" hint={`Everyone at the table sees it. Without one, you are ${given}.`} error={error}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              autoCapitalize="words"
              {...aria}
              autoComplete="given-name"
              enterKeyHint="done"
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
            <Button type="submit" variant="primary">
              {submit}
            </Button>
          </div>
        )}
      </Field>
    </form>
  );
}
