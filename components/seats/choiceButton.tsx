"use client";
import type { SeatChoice } from "@/components/seats/selectors/seatNews";
/** Gives one vouch with every validator of this browser, because they have one user. */
import { Button, type ButtonProps } from "@/components/ui/button";
import { errorToast } from "@/components/ui/toaster";
import { useTab } from "@/lib/page/state/useTab";

export function ChoiceButton({ choice, ...button }: ButtonProps & { readonly choice: SeatChoice }) {
  const { browser, session } = useTab();
  async function vouch(): Promise<void> {
    const validators = browser?.seated().map((it) => it.session) ?? [session];
    await Promise.all(validators.map(({ seats }) => seats.vouch(choice.signingKey, choice.scope)));
  }
  return (
    <Button size="sm" {...button} onClick={() => vouch().catch(({ message }: Error) => errorToast(message))}>
      {choice.label}
    </Button>
  );
}
