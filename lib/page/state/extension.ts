/**
 * How an extra adds to the web UI. The UI names no extra: each page in `app` passes in a list of extensions.
 * An extension's file is loaded with its page, so it must load its larger parts with `import()`.
 */

import type { ComponentType, ReactNode } from "react";
import type { ExtraViewId, ViewPaths } from "@/lib/page/state/chain/tableAddress";
import type { Settlement } from "@/lib/page/state/joining/tableForm";
import type { Stage } from "@/lib/page/state/lab/lab";
import type { Scenario } from "@/lib/scenarios/scenario";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Faults } from "@/lib/validator/session/faults";
import type { Session } from "@/lib/validator/session/session";
import type { PageSession } from "./pageSession";

export interface PageExtension {
  /** Starts the extension in a live tab, before the tab joins its table. */
  open?(tab: OpeningTab): OpenExtension;
  /** The paths below `/r/<code>` that open the extension's view. */
  readonly paths?: ViewPaths;
  /** More scenarios for the lab's list. */
  scenarios?(): Promise<readonly Scenario[]>;
  /** For the start page's list of stored tables, and for "Forget". */
  stored?(): Promise<StoredItems>;
  /** A field of the start page's form, which chooses where a new Ethereum chain settles. */
  readonly SettlementField?: ComponentType<SettlementFieldProps>;
  /** Starts the worker that verifies the trace of a simulated run. */
  spawnSimulator?(): Worker;
}

export interface OpeningTab {
  readonly page: Window & typeof globalThis;
  readonly session: PageSession;
  /** The sessions of the page's practice validators. */
  practice(): readonly Session[];
  /** Replaces what this extension adds to the table's page. At first it adds nothing. */
  show(parts: PageParts): void;
}

export interface OpenExtension {
  /** Extends the fault controls. */
  faults?(own: Faults): Faults;
  /** Extends what the lab's scenarios can see and do. */
  stage?(own: Stage): Stage;
  /** Implements `window.roundtable.ethereum`. No transaction for a chain that has ended is submitted. */
  readonly ethereum?: { readonly provider: RoundtableApi["ethereum"]; hasEnded(): Promise<boolean> };
  close(): void;
}

/** What an extension adds to a table's page at present. Components read it with `useParts`. */
export interface PageParts {
  /** Listed after the Validators view. */
  readonly view?: ViewEntry<ExtraViewId>;
  /** Takes a dropped file that is meant for `view`, which then opens. @param start the beginning of its text */
  takeFile?(file: File, start: string): boolean;
  /** A source for the search field. Never rejects. */
  search?(text: string): Promise<FoundPage | null>;
  /** Drawn below the certificate on a block's page. */
  readonly BlockPanel?: ComponentType<{ readonly height: number }>;
  /** Draws the line of each transaction in one namespace. */
  readonly transactions?: { readonly namespace: number; readonly Line: ComponentType<TransactionLineProps> };
  /** Why no seat can change, as a sentence; null if one can. @param seatedFrom the first height of the validator set */
  seatObstacle?(seatedFrom: number): string | null;
}

export interface ViewEntry<Id extends string> {
  readonly id: Id;
  readonly label: string;
  /** Pressed after `g`. */
  readonly key: string;
  readonly icon: ComponentType<{ readonly className?: string }>;
  readonly view: ComponentType;
  /** Loads the view's code as soon as the table is displayed. */
  preload?(): Promise<unknown>;
}

/** A search result in an extension's view. */
export interface FoundPage {
  readonly type: "page";
  readonly view: ExtraViewId;
  /** The query parameter `page`; null for the view's first page. */
  readonly page: string | null;
  readonly line: string;
}

export interface TransactionLineProps {
  readonly id: string;
  readonly height: number;
  readonly payload: Uint8Array;
  /** The usual line, for a payload that the extension cannot read. */
  readonly children: ReactNode;
}

/** What an extension stores for a table. Each name is also that of a Web Lock, which a tab holds while it uses the data. */
export interface StoredItems {
  /** The network ID that an entry of the private file system belongs to; undefined if the entry is not the extension's. */
  networkOfFile(name: string): string | undefined;
  /** The same for an item of local storage. */
  networkOfItem(name: string): string | undefined;
  /** What the user loses with this item, as a sentence; null if nothing. */
  lossOf(name: string, value: string | null): string | null;
}

export interface SettlementFieldProps {
  readonly chosen: Settlement | null;
  readonly onChange: (chosen: Settlement | null) => void;
}
