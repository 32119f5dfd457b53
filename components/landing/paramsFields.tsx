"use client";
/** Fields for all parameters of a table (P1), folded away. */
import { ChevronRight } from "lucide-react";
import type { ReactNode } from "react";
import { Field, Input } from "@/components/ui/field";
import { type FormErrors, PARAM_TEXTS, paramsOf, type TableForm } from "@/lib/page/state/joining/tableForm";

export interface ParamsFieldsProps {
  readonly form: TableForm;
  readonly errors: FormErrors;
  readonly onChange: (overrides: TableForm["overrides"]) => void;
  /** What else few people change. */
  readonly children?: ReactNode;
}

export function ParamsFields({ form, errors, onChange, children }: ParamsFieldsProps) {
  const params = paramsOf(form);
  return (
    <details className="group border-line border-t pt-3">
      <summary className="touchable flex list-none items-center gap-1 font-medium text-muted text-sm hover:text-ink">
        <ChevronRight aria-hidden className="size-4 transition-transform group-open:rotate-90" />
        All parameters
      </summary>
      <div className="mt-3 grid grid-cols-2 gap-x-3 gap-y-2">
        {PARAM_TEXTS.map(({ name, title, unit, text }) => (
          <Field key={name} label={`${title}, ${unit}`} hint={text} error={errors.params[name]}>
            {(aria) => (
              <Input
                {...aria}
                inputMode="numeric"
                autoComplete="off"
                value={form.overrides[name] ?? String(params[name] ?? 0)}
                onChange={(event) => onChange({ ...form.overrides, [name]: event.target.value })}
                className="font-mono"
              />
            )}
          </Field>
        ))}
      </div>
      {children}
    </details>
  );
}
