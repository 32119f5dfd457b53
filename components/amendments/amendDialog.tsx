"use client";
/** P40: the form for an amendment. It shows the old and new values before the validator is asked. */

import { useState } from "react";
import { PresetField } from "@/components/landing/choices";
import { Dialog } from "@/components/ui/dialog";
import { Field, Input, VERBATIM } from "@/components/ui/field";
import { Scroller } from "@/components/ui/scroller";
import { useAsking } from "@/lib/page/state/actions/requests";
import { PRESET_TEXTS } from "@/lib/page/state/joining/tableForm";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import type { TableView } from "@/lib/trace/trace";
import { type AmendForm, draftOf, EMPTY_FORM, hasPace, type ParamRow, paramRows, withPace } from "./amendForm";
import { amendmentNotes } from "./motions";
import { Changes, Choice, Confirm, Notes, Refusal, toggled } from "./parts";

export function AmendDialog({ table, onClose }: { readonly table: TableView; readonly onClose: () => void }) {
  const { session } = useTab();
  const agenda = useLiveView((view) => view.agenda);
  const past = useLiveView((view) => view.past);
  const [form, setForm] = useState(EMPTY_FORM);
  const { refusal, ask } = useAsking();
  const draft = draftOf(table, form);
  const changes = draft?.ok ? draft.value.changes : [];
  const motion = draft?.ok ? ({ type: "amend", amendment: draft.value.amendment } as const) : null;
  async function propose(): Promise<void> {
    if (motion === null) return;
    if (await ask(() => session.seats.request({ type: "motion", motion }))) onClose();
  }
  return (
    <Dialog
      open
      onOpenChange={onClose}
      title="Propose an amendment"
      description={`Proposing counts as your approval. The amendment needs ${table.q} of ${table.n}.`}
      className="scroll-pb-48 pb-0! sm:max-w-3xl!"
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void propose();
        }}
      >
        <PresetField
          preset={PRESET_TEXTS.find(({ preset }) => hasPace(table.params, form, preset))?.preset}
          onChange={(preset) => setForm(withPace(form, preset))}
        />
        <AllParameters table={table} form={form} onChange={setForm} />
        <div className="-mx-6 sticky bottom-0 mt-4 flex flex-col gap-3 border-line border-t bg-raised px-6 py-4 shadow-[0_-8px_12px_-8px_#0006]">
          {motion !== null && (
            <Scroller label="Changes" className="flex max-h-[24dvh] flex-col gap-2 overflow-y-auto [&>dl]:border-t-0">
              <Changes changes={changes} />
              <Notes notes={amendmentNotes({ table, past, agenda }, motion, changes)} />
            </Scroller>
          )}
          <Refusal title="Not valid" cause={draft?.ok === false ? draft.error : null} />
          <Refusal title="Refused" cause={draft?.ok ? refusal : null} />
          <Confirm type="submit" variant="primary" disabled={!draft?.ok} onCancel={onClose}>
            Propose
          </Confirm>
        </div>
      </form>
    </Dialog>
  );
}

interface FormProps {
  readonly form: AmendForm;
  readonly onChange: (form: AmendForm) => void;
}

function AllParameters({ table, ...edited }: FormProps & { readonly table: TableView }) {
  const rows = paramRows(table.params);
  return (
    <details className="mt-4">
      <summary className="touchable content-center font-medium text-muted text-sm hover:text-ink">
        All parameters
      </summary>
      <div className="mt-3 grid grid-cols-2 gap-x-4 gap-y-3 sm:grid-cols-3">
        {rows.map((row) => row.list === null && <Value key={row.name} row={row} {...edited} />)}
      </div>
      <div className="mt-4 grid gap-4 border-line border-t pt-4 sm:grid-cols-2">
        {rows.map(
          (row) =>
            row.list !== null && (
              <div key={row.name} className="flex min-w-0 flex-col gap-3">
                <Value row={row} {...edited} />
                <Keys list={row.list} table={table} {...edited} />
              </div>
            ),
        )}
      </div>
    </details>
  );
}

function Value({ row: { name, value, text, choices }, form, onChange }: FormProps & { readonly row: ParamRow }) {
  const control = {
    value: form.values[name] ?? value,
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      onChange({ ...form, values: { ...form.values, [name]: target.value } }),
  };
  return (
    <Field label={<span className="font-mono">{name}</span>} hint={text}>
      {(aria) =>
        choices === null ? (
          <Input {...aria} {...control} inputMode="numeric" autoComplete="off" className="font-mono" />
        ) : (
          <select
            {...aria}
            {...control}
            className="touchable h-9 w-full rounded-md border border-edge/70 bg-page px-2 font-mono hover:border-edge"
          >
            {choices.map((choice) => (
              <option key={choice}>{choice}</option>
            ))}
          </select>
        )
      }
    </Field>
  );
}

function Keys({
  list,
  table,
  form,
  onChange,
}: FormProps & { readonly list: keyof AmendForm["added"]; readonly table: TableView }) {
  const revoked = form.revoked[list];
  return (
    <>
      {table.params[list]?.map((key) => (
        <Choice
          key={key}
          type="checkbox"
          isChosen={revoked.includes(key)}
          onChange={() => onChange({ ...form, revoked: { ...form.revoked, [list]: toggled(revoked, key) } })}
        >
          {`Revoke ${list.slice(0, -1)}`} <span className="font-mono text-xs">{`${key.slice(0, 16)}…`}</span>
        </Choice>
      ))}
      <Field label={`Add ${list}`} hint="A signing key or public identity on each line.">
        {(aria) => (
          <textarea
            {...aria}
            rows={2}
            {...VERBATIM}
            value={form.added[list]}
            onChange={({ target }) => onChange({ ...form, added: { ...form.added, [list]: target.value } })}
            className="w-full break-all rounded-md border border-edge/70 bg-page px-3 py-2 font-mono text-xs hover:border-edge"
          />
        )}
      </Field>
    </>
  );
}
