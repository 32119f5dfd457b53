/** The page for a presenter's phone. */
import type { Metadata } from "next";
import { NoSuchPage } from "@/components/landing/noSuchPage";
import { Phone } from "@/components/present/phone";
import { decoded, remoteIdIn } from "@/lib/base/pasted";

export const metadata: Metadata = { title: "Presenting" };

export default async function RemotePage({ params }: PageProps<"/remote/[id]">) {
  const id = remoteIdIn(decoded((await params).id));
  return id === null ? <NoSuchPage /> : <Phone id={id} />;
}
