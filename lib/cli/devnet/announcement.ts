/** What a devnet prints when it is ready. */
import { withControl } from "@/lib/base/pasted";
import { countOf } from "@/lib/base/words";
import type { KeptTable } from "./keptTable";

/** The output of `--json`. */
export interface Announcement {
  /** The origin of the web server. */
  readonly url: string;
  /** The table's link, with the secret that controls the validators. */
  readonly link: string;
  /** The table's address in the HTTP API. */
  readonly api: string;
  readonly networkId: string;
  readonly code: string;
}

export const announcementOf = (url: string, { code, networkId, secret }: KeptTable): Announcement => ({
  url,
  link: `${url}/r/${code}#${withControl(networkId, secret)}`,
  api: `${url}/api/v1/tables/${code}`,
  networkId,
  code,
});

/** @param folder null if the table is not kept */
export const announcementText = ({ link, api }: Announcement, table: KeptTable, folder: string | null): string =>
  [
    `The devnet is ready: ${countOf(table.seats, "validator")} and a gateway, preset ${table.preset}.`,
    "",
    `  Table  ${link}`,
    `  API    ${api}`,
    "",
    "Open the table's link to watch the validators and to pause them. Submit a transaction:",
    "",
    `  curl -s "${api}/transactions?wait=final" -d '{"text":"hello"}'`,
    "",
    `Ctrl+C stops the devnet. ${folder === null ? "The table is then deleted; --data keeps it." : `The table is kept in ${folder}.`}`,
  ].join("\n");
