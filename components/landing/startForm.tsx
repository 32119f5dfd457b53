"use client";
import { ChevronRight } from "lucide-react";
/** The form to start a table. The defaults are enough to start one. */
import type { FormEvent, ReactNode } from "react";
import { useId, useState } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Field, Input } from "@/components/ui/field";
import { numberIn } from "@/lib/base/pasted";
import {
  errorsOf,
  type FormErrors,
  PARAM_TEXTS,
  paceOf,
  paramsOf,
  quorumSentence,
  SEAT_STEP_MAX,
  seatsAt,
  stepOfSeats,
  type TableForm,
} from "@/lib/page/state/joining/tableForm";
import { Choice, ChoiceGroup, PresetField, Switch, type SwitchProps } from "./choices";
import { Refused, useStart, useStartPage } from "./starting";

export function StartForm() {
  const { form, change, extensions } = useStartPage();
  const SettlementField = extensions.find((it) => it.SettlementField)?.SettlementField;
  const { start, error, formError, button } = useStart("Start this table");
  const errors = errorsOf(form);
  const pace = paceOf(form);

  function submit(event: FormEvent): void {
    event.preventDefault();
    start();
  }

  return (
    // After Back or a reload, a browser would restore ticks that the state of the form does not have.
    <form onSubmit={submit} autoComplete="off" noValidate className="flex flex-col gap-4">
      <h2 className="font-semibold text-xl tracking-tight">Options for a new table</h2>
      <Field label="Name" hint="Visible to everyone at the table." error={errors.name}>
        {(aria) => (
          <Input
            autoCapitalize="sentences"
            {...aria}
            value={form.name}
            onChange={(event) => change({ name: event.target.value })}
            placeholder="Defaults to the table's code"
            autoComplete="off"
          />
        )}
      </Field>
      <SeatsField seats={form.seats} error={errors.seats} onChange={(seats) => change({ seats })} />
      <PresetField preset={pace} onChange={(preset) => change({ preset, overrides: {} })} />
      <DelegationField delegation={form.delegation} onChange={(delegation) => change({ delegation })} />
      <Switch title="By invitation" checked={form.byInvitation} onChange={(byInvitation) => change({ byInvitation })}>
        You admit each joiner to a seat.
      </Switch>
      <Switch
        title="Ethereum chain"
        checked={form.ethereum}
        onChange={(ethereum) => change({ ethereum, settlement: null })}
      >
        Every tab executes an EVM chain, with {form.settlement ? "bridged" : "a faucet for"} test ether.
      </Switch>
      {form.ethereum && SettlementField && (
        <SettlementField chosen={form.settlement} onChange={(settlement) => change({ settlement })} />
      )}
      {/* A wallet needs the gateway, so on such a table this choice is not folded away. */}
      {form.ethereum && (
        <ApiSwitch form={form} onChange={change} className="-mt-2 ml-5">
          Wallets and Ethereum tools can use the chain over JSON-RPC, through this server's gateway.
        </ApiSwitch>
      )}
      <ParamsFields form={form} errors={errors} onChange={(overrides) => change({ overrides })}>
        {!form.ethereum && (
          <ApiSwitch form={form} onChange={change} className="mt-3">
            Programs can read blocks and submit transactions at <span className="font-mono">/api/v1/tables/</span>{" "}
            followed by the table's code.
          </ApiSwitch>
        )}
      </ParamsFields>
      {formError !== undefined && (
        <p role="status" className="text-fail text-sm">
          {formError}
        </p>
      )}
      {error !== null && <Refused error={error} />}
      <Button type="submit" {...button} />
    </form>
  );
}

interface DelegationFieldProps {
  readonly delegation: TableForm["delegation"];
  readonly onChange: (delegation: TableForm["delegation"]) => void;
}

/** The rule that chooses committers and proposers (P4, P6). */
const DelegationField = ({ delegation, onChange }: DelegationFieldProps) => (
  <ChoiceGroup legend="Draw">
    <Choice
      name="draw"
      title="Fair"
      text="Every seat can be drawn: mod n."
      checked={delegation === "fair"}
      onChoose={() => onChange("fair")}
    />
    <Choice
      name="draw"
      title="Whitepaper"
      text="mod n − 1: the last seat is never drawn."
      checked={delegation === "whitepaper"}
      onChoose={() => onChange("whitepaper")}
    />
  </ChoiceGroup>
);

interface ApiSwitchProps extends Pick<SwitchProps, "children" | "className"> {
  readonly form: TableForm;
  readonly onChange: (changes: Partial<TableForm>) => void;
}

const ApiSwitch = ({ form, onChange, ...rest }: ApiSwitchProps) => (
  <Switch title="Open to programs" checked={form.api} onChange={(api) => onChange({ api })} {...rest} />
);

interface ParamsFieldsProps {
  readonly form: TableForm;
  readonly errors: FormErrors;
  readonly onChange: (overrides: TableForm["overrides"]) => void;
  /** What else few people change. */
  readonly children?: ReactNode;
}

/** Fields for all parameters of a table (P1), folded away. */
function ParamsFields({ form, errors, onChange, children }: ParamsFieldsProps) {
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

interface SeatsFieldProps {
  /** NaN while no number is typed. */
  readonly seats: number;
  readonly error: string | undefined;
  readonly onChange: (seats: number) => void;
}

/** The number of seats, by a slider or typed, and what it means for quorum and failures. */
function SeatsField({ seats, error, onChange }: SeatsFieldProps) {
  const id = useId();
  const [typed, setTyped] = useState<string | null>(null);

  function type(text: string): void {
    setTyped(text);
    onChange(numberIn(text) ?? Number.NaN);
  }

  return (
    <div className="flex flex-col gap-1.5">
      <div className="flex items-center justify-between">
        <label htmlFor={id} className="font-medium text-sm">
          Seats
        </label>
        <input
          aria-label="Number of seats"
          aria-describedby={`${id}-about`}
          aria-invalid={error !== undefined}
          inputMode="numeric"
          autoComplete="off"
          value={typed ?? seats}
          onChange={(event) => type(event.target.value)}
          className="touchable h-7 w-14 rounded-md border border-edge/70 bg-page text-center font-mono font-semibold text-lg transition-colors hover:border-edge aria-invalid:border-fail disabled:opacity-45"
        />
      </div>
      <input
        id={id}
        type="range"
        min={0}
        max={SEAT_STEP_MAX}
        value={stepOfSeats(seats)}
        aria-valuetext={`${seats}`}
        aria-describedby={`${id}-about`}
        onChange={(event) => {
          setTyped(null);
          onChange(seatsAt(event.target.valueAsNumber));
        }}
        className="slider disabled:opacity-45"
      />
      <p id={`${id}-about`} className={cn("min-h-4 text-xs", error === undefined ? "text-faint" : "text-fail")}>
        {error ?? quorumSentence(seats)}
      </p>
    </div>
  );
}
