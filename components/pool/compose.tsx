"use client";
/** The form for a transaction as text, JSON or bytes, in a namespace. Its id is displayed before it is sent. */

import { ArrowUp } from "lucide-react";
import { type FormEvent, useId, useState } from "react";
import { Section } from "@/components/inspect/rows";
import { SealHint, SealSwitch } from "@/components/submit/sealSwitch";
import { useSubmit } from "@/components/submit/useSubmit";
import { Button } from "@/components/ui/button";
import { Field, Input, VERBATIM } from "@/components/ui/field";
import { Segmented } from "@/components/ui/segmented";
import { countOf } from "@/lib/base/format";
import { numberIn } from "@/lib/base/pasted";
import { sendSealed } from "@/lib/page/state/actions/sealing";
import { useSealChoice } from "@/lib/page/state/hooks/useSealing";
import {
  type Draft,
  draftOf,
  draftRefusal,
  FORMATS,
  type Format,
  freshSalt,
  payloadOf,
  sendDraft,
} from "@/lib/page/state/transactions/draft";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";

const LABELS: Readonly<Record<Format, string>> = { text: "Text", json: "JSON", hex: "Hex" };
const PLACEHOLDERS: Readonly<Record<Format, string>> = {
  text: "Any text",
  json: '{"to":"…","amount":1}',
  hex: "68656c6c6f",
};
const NAMESPACE_MAX = 0xffffffff;

export function Compose() {
  const tab = useTab();
  const seal = { choice: useSealChoice(), hintId: useId() };
  const [format, setFormat] = useState<Format>("text");
  const { text: typed, setText: setTyped, submit } = useSubmit();
  const [namespace, setNamespace] = useState("0");
  const [salt, setSalt] = useState(freshSalt);
  const { networkId, maxBytes, refusal } = useTaking();
  const isOff = refusal !== null;
  const payload = payloadOf(format, typed);
  const written = numberIn(namespace);
  const number = written !== null && written <= NAMESPACE_MAX ? written : null;
  const draft =
    payload.ok && number !== null && networkId !== null ? draftOf(payload.value, number, salt, networkId) : null;
  const isLarge = draft !== null && draft.bytes > maxBytes;
  const error = typed === "" || payload.ok ? undefined : payload.error;

  async function send(): Promise<void> {
    if (draft === null) return;
    const isStored = await submit((text) => (seal.choice.isOn ? sendSealed : sendDraft)(tab, draft.tx, text));
    // With a new salt the same text is another transaction.
    if (isStored) setSalt(freshSalt());
  }

  function onSubmit(event: FormEvent): void {
    event.preventDefault();
    if (draft !== null && !isLarge && !isOff) void send();
  }

  return (
    <Section title="Submit">
      <form onSubmit={onSubmit} className="flex flex-col gap-2">
        <Segmented
          label="Format"
          value={format}
          onChange={setFormat}
          options={FORMATS.map((value) => ({ value, label: LABELS[value] }))}
        />
        <Payload
          value={typed}
          onChange={setTyped}
          placeholder={refusal ?? PLACEHOLDERS[format]}
          error={isLarge ? `${countOf(draft.bytes, "byte")}; this table's limit is ${maxBytes}.` : error}
          isOff={isOff}
        />
        <div className="flex items-end gap-3">
          <NamespaceField value={namespace} onChange={setNamespace} isValid={number !== null} />
          <SealSwitch {...seal} className="mb-5" />
          <Button type="submit" variant="primary" disabled={draft === null || isLarge || isOff} className="mb-5.5">
            <ArrowUp /> Submit
          </Button>
        </div>
        <SealHint {...seal} className="-mt-3" />
        <p className="min-h-8 break-all font-mono text-muted text-xs">{formatId(draft, seal.choice.isOn)}</p>
      </form>
    </Section>
  );
}

function formatId(draft: Draft | null, isSealed: boolean): string {
  if (isSealed) return "The id is known after sealing.";
  return draft === null ? "The transaction id appears here." : `id ${draft.id}, ${countOf(draft.bytes, "byte")}`;
}

interface NamespaceFieldProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly isValid: boolean;
}

const NamespaceField = ({ value, onChange, isValid }: NamespaceFieldProps) => (
  <Field label="Namespace" error={isValid ? undefined : "A number from 0 to 4 294 967 295."} className="w-36 min-w-0">
    {(aria) => <Input {...aria} inputMode="numeric" value={value} onChange={(event) => onChange(event.target.value)} />}
  </Field>
);

/** Whether this tab accepts transactions now, and up to which size. */
function useTaking() {
  const networkId = useLiveView(({ table }) => table?.networkId ?? null);
  const maxBytes = useLiveView(({ table }) => table?.params.maxTxBytes ?? 0);
  const refusal = useTabState(draftRefusal);
  return { networkId, maxBytes, refusal };
}

interface PayloadProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly placeholder: string;
  readonly error: string | undefined;
  readonly isOff: boolean;
}

function Payload({ value, onChange, placeholder, error, isOff }: PayloadProps) {
  const id = useId();
  return (
    <div>
      <label htmlFor={id} className="sr-only">
        Payload
      </label>
      <textarea
        id={id}
        rows={3}
        {...VERBATIM}
        value={value}
        disabled={isOff}
        placeholder={placeholder}
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-fault`}
        onChange={(event) => onChange(event.target.value)}
        className="w-full rounded-md border border-edge/70 bg-page p-3 font-mono text-sm placeholder:text-faint aria-invalid:border-fail disabled:border-line disabled:bg-transparent"
      />
      <p id={`${id}-fault`} className="min-h-4 text-fail text-xs">
        {error}
      </p>
    </div>
  );
}
