"use client";
/** The explorer of the Ethereum chain. It takes the width of its parent and the height of its content. */
import { ArrowLeft, Search } from "lucide-react";
import { useEffect, useRef } from "react";
import { usePathUrl } from "@/components/navigation/chainAddress";
import { useForOthers } from "@/components/navigation/origins";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { type ExplorerPage, formatExplorerPage, NEWEST_BLOCKS } from "@/extras/ethereum/page/explorer/explorerPage";
import { formatCount } from "@/extras/ethereum/page/selectors/etherText";
import { useEthereum, useFirstBlock } from "@/extras/ethereum/page/useEthereum";
import { useTabState } from "@/lib/page/state/useTab";
import { AccountPage } from "./accountPage";
import { BlockPage } from "./blockPage";
import { BlocksPage } from "./blocksPage";
import { PageLink } from "./links";
import { TransactionPage } from "./transactionPage";
import { useExplorerPage } from "./useExplorerPage";

const HOME = formatExplorerPage(NEWEST_BLOCKS);

export function EthereumExplorer() {
  const [page] = useExplorerPage();
  const urlOf = usePathUrl();
  const forOthers = useForOthers();
  const { open } = useShell();
  const path = formatExplorerPage(page);
  const section = useRef<HTMLElement>(null);
  const before = useRef(HOME);
  // The link that opened the page may be gone, or far from the explorer.
  useEffect(() => {
    if (before.current === path) return;
    before.current = path;
    section.current?.focus({ preventScroll: true });
    section.current?.scrollIntoView({ block: "start" });
  }, [path]);
  return (
    <section
      ref={section}
      tabIndex={-1}
      aria-label="Explorer"
      // A page is loaded after the scrolling. Without a height of its own, it could not be scrolled to the top.
      className={cn("@container min-w-0 scroll-mt-16 outline-none", path !== HOME && "min-h-[70dvh]")}
    >
      <div className="mb-3 flex items-center gap-1.5">
        {path === HOME ? (
          <span className="font-medium text-muted text-xs">Explorer</span>
        ) : (
          <Button asChild variant="ghost" size="sm" className="-ml-2.5">
            <PageLink page={NEWEST_BLOCKS}>
              <ArrowLeft /> Newest blocks
            </PageLink>
          </Button>
        )}
        <CopyButton size="sm" className="ml-auto" text={forOthers(urlOf(`/${path}`))} label="Copy link">
          <span className="hidden @sm:inline">Copy link</span>
        </CopyButton>
        <Button size="sm" onClick={() => open("palette")}>
          <Search />
          <span>
            Find<span className="sr-only @lg:not-sr-only"> an address or hash</span>
          </span>
        </Button>
      </div>
      <div key={path} className="flex flex-col gap-4 [&>section]:mt-1">
        <Page page={page} />
        <OlderBlocks />
      </div>
    </section>
  );
}

function Page({ page }: { readonly page: ExplorerPage }) {
  switch (page.type) {
    case "blocks":
      return <BlocksPage from={page.from} />;
    case "block":
      return <BlockPage id={page.id} />;
    case "tx":
      return <TransactionPage hash={page.id} />;
    case "address":
      return <AccountPage address={page.id} />;
  }
}

/** Says that this tab lacks old Ethereum blocks, and offers to execute them if the table's blocks still exist. */
function OlderBlocks() {
  const node = useEthereum();
  const first = useFirstBlock();
  const isPruned = useTabState(({ view }) => (view.firstKept ?? 1) > 1 || view.missingPruned === true);
  const isCarried = useTabState(({ record }) => record?.genesis.params.evm?.carriedFrom !== undefined);
  const canExecute = !isPruned && !isCarried;
  const missing = useTabState(({ view }) => view.missing);
  if (first === 0) return null;
  return (
    <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
      <p className="flex-1 basis-72 text-muted text-sm">
        {`This tab has the Ethereum blocks from #${first} on. `}
        {canExecute
          ? "It can execute the older ones too. Until it has caught up again, it answers no requests and signs no new states."
          : "A gateway with a full archive has the older ones."}
        {canExecute &&
          missing > 0 &&
          ` The tab must first download ${formatCount(missing, "more block")} of the table.`}
      </p>
      {canExecute && (
        <Button size="sm" disabled={missing > 0} onClick={() => void node?.loadHistory()}>
          Execute from block 1
        </Button>
      )}
    </div>
  );
}
