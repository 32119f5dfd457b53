"use client";
/** Asks a guest for a name, and then names the seat. The tab holds its seat meanwhile, so a program need not type. */
import { useState } from "react";
import { NameField, useNaming } from "@/components/seats/nameField";
import { NameQuestion } from "@/components/seats/nameQuestion";
import type { Lobby } from "@/lib/page/state/joining/lobby";
import { useTabState } from "@/lib/page/state/useTab";
import { isGivenName } from "@/lib/trace/selectors/names";

export function Welcome({ lobby }: { readonly lobby: Lobby }) {
  const name = useTabState((state) => state.name);
  const naming = useNaming();
  const [hasAnswered, setReplied] = useState(false);
  const seat = lobby.seats.find(({ taken }) => taken?.isSelf)?.seat;
  if (isGivenName(name) && !hasAnswered && !lobby.isFounding)
    return <NameQuestion {...naming} given={name} onReplied={() => setReplied(true)} />;
  return (
    <div className="flex flex-col items-center">
      {seat !== undefined && <h2 className="font-semibold text-2xl tracking-tight">{`You have seat ${seat}`}</h2>}
      {!lobby.isFounding && <NameField />}
    </div>
  );
}
