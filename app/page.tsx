/**
 * The start page: what Roundtable is, four validators that show it, the ways to a table, and what can be used without
 * one.
 */

import { headers } from "next/headers";
import { originsHere } from "@/app/origins";
import { Actions } from "@/components/landing/actions";
import { HowItWorks } from "@/components/landing/howItWorks";
import { Programs } from "@/components/landing/programs";
import { RecentTables } from "@/components/landing/recentTables";
import { StartForm } from "@/components/landing/startForm";
import { StartPageProvider } from "@/components/landing/starting";
import { WithoutTable } from "@/components/landing/withoutTable";
import { OriginsProvider } from "@/components/navigation/origins";
import { Mark } from "@/components/theme/mark";
import { ThemeToggle } from "@/components/theme/themeToggle";
import { NeedsScripts } from "@/components/ui/needsScripts";
import { bridgeStartExtension } from "@/extras/bridge/ui/startExtension";
import { ethereumStartExtension } from "@/extras/ethereum/page/startExtension";
import { LivingPart } from "@/extras/sandbox/ui/startPage/livingPart";
import { StillRing } from "@/extras/sandbox/ui/startPage/stillRing";
import { VERSION } from "@/lib/base/version";
import { packagePath } from "@/lib/server/front/packages";
import { originOf } from "@/lib/server/http/exchange";

export default function LandingPage() {
  return (
    <NeedsScripts>
      <Landing />
    </NeedsScripts>
  );
}

async function Landing() {
  const origins = await originsHere();
  return (
    <div className="mx-auto flex min-h-dvh max-w-6xl flex-col px-5 sm:px-8 2xl:max-w-7xl">
      <header className="flex min-h-14 flex-wrap items-center gap-2">
        <span className="mr-auto flex items-center gap-2.5 font-semibold">
          <Mark /> Roundtable
        </span>
        <a href="/docs" className="touchable flex items-center text-muted hover:text-ink">
          Manual
        </a>
        <ThemeToggle />
      </header>
      <main tabIndex={-1} className="flex flex-1 flex-col gap-16 pb-16 outline-none">
        <StartPageProvider extensions={[ethereumStartExtension, bridgeStartExtension]}>
          <div className="grid grid-cols-[minmax(0,1fr)] items-center gap-x-16 gap-y-8 pt-4 flat:gap-y-5 flat:pt-1 lg:min-h-[calc(100dvh-5rem)] lg:grid-cols-[minmax(0,1fr)_28rem] 2xl:grid-cols-[minmax(0,1fr)_34rem] lg:grid-rows-[1fr_auto_auto_1fr] lg:pt-0">
            <div className="flex flex-col gap-5 lg:row-start-2">
              {/* Its longest word fits a phone whatever the size of letters. */}
              <h1 className="text-balance font-semibold text-[min(2.5rem,12vw)] leading-[1.1] tracking-tight lg:text-5xl lg:leading-[var(--text-5xl--line-height)] flat:text-2xl">
                <span className="sr-only">Roundtable: </span>Browser tabs that agree on one order of transactions
              </h1>
              <p className="max-w-prose text-pretty text-lg text-muted flat:text-base">
                See how a Layer-2 sequencer works when no server decides the order. Open a few tabs, and each is a
                validator. Pause one, and watch the others go on. Use it to learn consensus, to build an app whose users
                are its validators, or to test against a sequencer that fails.
              </p>
            </div>
            <div className="lg:row-start-3">
              <Actions />
            </div>
            <div className="lg:col-start-2 lg:row-span-4 lg:row-start-1">
              <OriginsProvider value={origins}>
                <LivingPart still={<StillRing />} />
              </OriginsProvider>
            </div>
          </div>
          <div className="grid grid-cols-[minmax(0,1fr)] items-start gap-x-16 gap-y-12 lg:grid-cols-[minmax(0,1fr)_26rem]">
            <section
              id="start"
              tabIndex={-1}
              aria-label="Options for a new table"
              className="scroll-mt-6 rounded-lg border border-line bg-panel p-5 outline-none sm:p-6 lg:col-start-2 lg:row-start-1"
            >
              <StartForm />
            </section>
            <div className="flex flex-col gap-12">
              <RecentTables />
              <HowItWorks />
              <WithoutTable />
            </div>
          </div>
        </StartPageProvider>
        <OriginsProvider value={origins}>
          <Programs
            origin={await ownOrigin()}
            packagePath={packagePath("roundtable")}
            sdkPath={packagePath("roundtable-sdk")}
          />
        </OriginsProvider>
      </main>
      <Footer />
    </div>
  );
}

/** As the visitor sees it, for commands to copy. */
async function ownOrigin(): Promise<string> {
  return originOf(new Request("http://localhost", { headers: await headers() }));
}

/** The version, as in `roundtable --version`. */
function Footer() {
  return <footer className="pb-6 text-muted text-sm">Roundtable {VERSION}</footer>;
}
