"use client";
/** Lets a host who has opened `localhost` put a tunnel's address into the invitation. */
import { type FormEvent, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { Popover } from "@/components/ui/popover";
import { readPublicAddress, setPublicAddress, usePublicAddress } from "@/lib/page/state/joining/publicAddress";

export function PublicAddressField() {
  const given = usePublicAddress();
  const [isOpen, setOpen] = useState(false);
  return (
    <Popover
      label="Public address"
      align="center"
      side="top"
      className="w-80"
      open={isOpen}
      onOpenChange={setOpen}
      trigger={
        <button type="button" className="touchable text-muted text-sm underline underline-offset-2 hover:text-ink">
          {given === null ? "Use a tunnel" : "Change"}
        </button>
      }
    >
      <AddressForm given={given} onDone={() => setOpen(false)} />
    </Popover>
  );
}

function AddressForm({ given, onDone }: { readonly given: string | null; readonly onDone: () => void }) {
  const [typed, setTyped] = useState(given ?? "");
  const [error, setError] = useState<string>();

  function save(event: FormEvent): void {
    event.preventDefault();
    const read = readPublicAddress(typed);
    if (!read.ok) return setError(read.error);
    setPublicAddress(read.value);
    onDone();
  }

  const hint = given === null ? "Links and the QR code will use it." : "Leave it empty to use this network again.";
  return (
    <form onSubmit={save} noValidate className="flex flex-col gap-2">
      <Field label="The tunnel's address" hint={hint} error={error}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              {...aria}
              inputMode="url"
              placeholder="https://…"
              value={typed}
              onChange={({ target }) => {
                setTyped(target.value);
                setError(undefined);
              }}
            />
            <Button type="submit">Save</Button>
          </div>
        )}
      </Field>
      {/* Opens in a new tab, so that this one keeps its seat. */}
      <a
        href="/docs/guides/share"
        target="_blank"
        rel="noreferrer"
        className="text-muted text-sm underline underline-offset-2"
      >
        How to invite people on other networks
      </a>
    </form>
  );
}
