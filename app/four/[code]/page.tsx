/** "Four side by side": four validators of one table, each in a frame with the table's own page. */
import { redirect } from "next/navigation";
import { originsHere } from "@/app/origins";
import { FourPage } from "@/components/four/fourPage";
import { NoSuchPage } from "@/components/landing/noSuchPage";
import { OriginsProvider } from "@/components/navigation/origins";
import { codeIn, decoded } from "@/lib/base/pasted";
import { fourPath, keyStartsIn } from "@/lib/page/state/joining/fourAddress";

interface Props {
  readonly params: Promise<{ readonly code: string }>;
  readonly searchParams: Promise<{ readonly seats?: string | string[] }>;
}

export default async function Page({ params, searchParams }: Props) {
  const { code: typed } = await params;
  const code = codeIn(decoded(typed));
  if (code === null) return <NoSuchPage />;
  if (code !== typed) redirect(fourPath(code, keyStartsIn(`seats=${(await searchParams).seats}`)));
  return (
    <OriginsProvider value={await originsHere()}>
      <FourPage code={code} />
    </OriginsProvider>
  );
}
