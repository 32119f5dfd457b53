/** The page of a phone that is about to take the last seat, shown before it joins. */
import { NameQuestion } from "@/components/seats/nameQuestion";
import { Mark } from "@/components/theme/mark";
import { localMemory } from "@/lib/page/state/browser/storages";
import { describeNameError, rememberName } from "@/lib/trace/selectors/names";
import type { Names } from "./namesAtLastSeat";

export const LastSeat = ({ given, taken, onReplied }: Names & { readonly onReplied: () => void }) => (
  <main className="mx-auto flex max-w-sm flex-col gap-4 px-5 py-8">
    <h1 className="flex items-center gap-2 font-semibold">
      <Mark /> Roundtable
    </h1>
    <NameQuestion
      given={given}
      errorOf={(typed) => describeNameError(typed, taken)}
      take={(typed) => rememberName(localMemory(), typed)}
      onReplied={onReplied}
    />
    <p className="text-muted text-sm">You join the table when you press Save.</p>
  </main>
);
