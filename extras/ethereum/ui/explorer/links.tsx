"use client";
/** Links to the explorer's pages and to the table's chain. A click opens them in this page; a new tab only watches. */
import type { ComponentProps, MouseEvent } from "react";
import { useChainPage, usePathUrl, usePlaceUrl } from "@/components/navigation/chainAddress";
import { cn } from "@/components/ui/cn";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import { type ExplorerPage, formatExplorerPage } from "@/extras/ethereum/page/explorer/explorerPage";
import { shortHex } from "@/extras/ethereum/page/selectors/etherText";
import type { Place } from "@/lib/page/state/chain/tableAddress";
import { useExplorerPage } from "./useExplorerPage";

type Hex = `0x${string}`;
type AnchorProps = Omit<ComponentProps<"a">, "href" | "onClick">;

export const LINK = "underline decoration-edge decoration-dotted underline-offset-4 hover:decoration-solid";

export function AddressLink({ address, whole = false }: { readonly address: Hex; readonly whole?: boolean }) {
  const text = formatAddress(address);
  return (
    <PageLink page={{ type: "address", id: address }} title={text} className={hexClass(whole)}>
      {whole ? text : shortHex(text)}
    </PageLink>
  );
}

export const TransactionLink = ({ hash }: { readonly hash: Hex }) => (
  <PageLink page={{ type: "tx", id: hash }} title={hash} className={hexClass(false)}>
    {shortHex(hash)}
  </PageLink>
);

export const BlockLink = ({ number }: { readonly number: number }) => (
  <PageLink page={{ type: "block", id: number }} className={hexClass(false)}>{`#${number}`}</PageLink>
);

const hexClass = (whole: boolean) => cn(LINK, "font-mono", whole ? "break-all text-xs" : "whitespace-nowrap");

/** Has no style of its own. */
export function PageLink({ page, ...rest }: AnchorProps & { readonly page: ExplorerPage }) {
  const [, open] = useExplorerPage();
  const href = usePathUrl()(`/${formatExplorerPage(page)}`);
  return <a {...rest} href={href} onClick={onPlainClick(() => open(page))} />;
}

/** To a block or a transaction in the Chain view. */
export function TableLink({ place, ...rest }: AnchorProps & { readonly place: Place }) {
  const [, open] = useChainPage();
  const href = usePlaceUrl()(place);
  return <a className={LINK} {...rest} href={href} onClick={onPlainClick(() => open(place))} />;
}

const onPlainClick = (open: () => void) => (event: MouseEvent) => {
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  open();
};
