/** Test support: renders one component to text, with the providers that it needs. */
import { NuqsTestingAdapter } from "nuqs/adapters/testing";
import type { ReactNode } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { ShellProvider } from "@/components/navigation/shellState";
import { TooltipProvider } from "@/components/ui/tooltip";
import { type Moment, tabAt } from "@/lib/page/state/testing/testTab";
import { TabProvider } from "@/lib/page/state/useTab";

/** Its text without markup. */
export const wordsOf = (what: ReactNode, moment: Moment): string =>
  htmlOf(what, moment)
    .replace(/<[^>]*>/g, " ")
    .replace(/\s+/g, " ")
    .trim();

export const htmlOf = (what: ReactNode, moment: Moment): string =>
  renderToStaticMarkup(
    <NuqsTestingAdapter>
      <TooltipProvider>
        <TabProvider value={tabAt(moment)}>
          <ShellProvider>{what}</ShellProvider>
        </TabProvider>
      </TooltipProvider>
    </NuqsTestingAdapter>,
  );
