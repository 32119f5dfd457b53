/**
 * The page of a table, which runs entirely in the browser. The address may name a block or a transaction:
 * `/r/7QK4MZ2X/block/14`.
 */
import { redirect } from "next/navigation";
import { originsHere } from "@/app/origins";
import { Room } from "@/app/r/[code]/room";
import { NoSuchPage } from "@/components/landing/noSuchPage";
import { explorerPaths } from "@/extras/ethereum/page/explorer/explorerPage";
import { addressOfPath } from "@/lib/page/state/joining/roomCode";

/** The `paths` of the extensions in ../joining.ts. */
const PATHS = [explorerPaths];

interface Props {
  readonly params: Promise<{ readonly code: string; readonly place?: readonly string[] }>;
  readonly searchParams: Promise<Readonly<Record<string, string | string[] | undefined>>>;
}

export default async function RoomPage({ params, searchParams }: Props) {
  const { code, place = [] } = await params;
  const parts = [code, ...place];
  const query = queryOf(await searchParams);
  const address = addressOfPath(parts, query, PATHS);
  // Not by `notFound`: Next renders that without the layout, and so without the nonce that lets scripts load.
  if (address === null) return <NoSuchPage />;
  // A code may be typed in several spellings; they are redirected to one address.
  if (addressOfPath(parts, "", PATHS) !== `/r/${parts.join("/")}`) redirect(address);
  return <Room code={code} origins={await originsHere()} />;
}

/** The query of the requested address. */
function queryOf(asked: Awaited<Props["searchParams"]>): string {
  const pairs = Object.entries(asked).flatMap(([name, values]) => [values].flat().map((value) => [name, value ?? ""]));
  return String(new URLSearchParams(pairs));
}
