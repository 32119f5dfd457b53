/** `roundtable tables` lists and deletes a gateway's tables. It works on the stored data, so the gateway need not run. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { ARCHIVE_FILE, openArchive } from "@/extras/gateway/archive/archive";
import type { NamedTable } from "@/extras/gateway/archive/inventory";
import { visitArchive } from "@/extras/gateway/archive/visit";
import { isServerFolder, serverFoldersIn } from "@/extras/gateway/cli/gatewayFolder";
import { listingLines, readListing } from "@/extras/gateway/cli/tableListing";
import { eraseTable, NOTICE_MS, type Stores } from "@/extras/gateway/deletion";
import { confirm } from "@/extras/headless/cli/control/client";
import { messageIn } from "@/extras/postgres/client/errors";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { readTarget } from "@/extras/postgres/client/target";
import { tableOf } from "@/extras/sdk/arguments";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { giveUp, runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import { readVariables } from "@/lib/server/settings/read";
import { SERVER } from "@/lib/server/settings/variables";

const ROOT = ".data/gateway";

const USAGE = helpText(
  "tables",
  "[list | delete TABLE | allow TABLE] [options]",
  [
    ["list", "print each table's size and last block, the largest table first (default)"],
    ["delete TABLE", "delete a table's archive, folder and Ethereum chain, and stop serving the table"],
    ["allow TABLE", "let the gateway download a deleted table again from its validators"],
    ["--data <text>", `the gateway's data folder (default GATEWAY_DATA, or the only one in ${ROOT})`],
    ["--yes", "do not ask for confirmation"],
    ["--json", "print the list as JSON"],
  ],
  "TABLE is a room code, a network ID or a link. If the gateway uses Postgres, set the same DATABASE_URL.",
);

const OPTIONS = { data: { type: "string" }, yes: { type: "boolean" }, json: { type: "boolean" } } as const;
/** A busy gateway may need some seconds to close a table. */
const ERASE_TRIES = 20;

interface CommandOptions {
  readonly action: "list" | "delete" | "allow";
  readonly name: string;
  readonly folder: string;
  readonly databaseUrl: string | undefined;
  readonly yes: boolean;
  readonly json: boolean;
}

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { data, yes = false, json = false } = parsed.value.values;
  const [action = "list", ...names] = parsed.value.positionals;
  if (action !== "list" && action !== "delete" && action !== "allow")
    return err(`got ${action}, want list, delete or allow`);
  if (action === "list" && names.length > 0) return err("list takes no table");
  if (action !== "list" && names.length !== 1) return err(`got ${names.length} tables, want one`);
  if (action !== "list" && json) return err("--json applies only to list");
  if (data === "") return err("got an empty --data, want a folder");
  if (data !== undefined && !existsSync(data)) return err(`got --data ${data}, want a folder that exists`);
  // In a checkout, the server takes these settings from its .env files too.
  const files = readEnvFiles(process.env);
  if (!files.ok) return files;
  // The server's database is not that of a backup or of a standalone gateway.
  const isOfServer = data === undefined || isServerFolder(data, ROOT, files.value.env.GATEWAY_DATA);
  // Postgres's driver reads its own variables.
  if (isOfServer) Object.assign(process.env, files.value.env);
  const values = readVariables({ DATABASE_URL: SERVER.DATABASE_URL, GATEWAY_DATA: SERVER.GATEWAY_DATA }, process.env);
  if (!values.ok) return values;
  const databaseUrl = values.value.DATABASE_URL;
  const target = databaseUrl === undefined ? undefined : readTarget(databaseUrl, process.env);
  if (target?.ok === false) return target;
  const chosen = data ?? values.value.GATEWAY_DATA;
  const folders = chosen ? [chosen] : [...[ROOT].filter(hasArchive), ...serverFoldersIn(ROOT)];
  if (folders.length > 1)
    return err(`found several gateways, want ${folders.map((path) => `--data ${path}`).join(" or ")}`);
  return ok({ action, name: names[0] ?? "", folder: folders[0] ?? ROOT, databaseUrl, yes, json });
}

function hasArchive(folder: string): boolean {
  return existsSync(join(folder, ARCHIVE_FILE));
}

async function run(options: CommandOptions): Promise<number> {
  const { folder, databaseUrl } = options;
  if (databaseUrl === undefined && !hasArchive(folder))
    return giveUp(
      `${folder} has no ${ARCHIVE_FILE}. If the gateway has stored a table, check --data and DATABASE_URL.`,
    );
  try {
    const file = { inventory: visitArchive(folder, (line) => console.warn(line)) };
    const shared = databaseUrl === undefined ? undefined : await openArchive(folder, databaseUrl);
    // Like its gateway, the command ignores a damaged file that Postgres has replaced.
    const hasFormer = shared !== undefined && hasArchive(folder) && (await file.inventory.revision().catch(() => null));
    const act = { list, delete: remove, allow }[options.action];
    return await act({ folder, archive: shared ?? file, formerArchive: hasFormer ? file : undefined }, options).finally(
      () => shared?.close(),
    );
  } catch (error) {
    if (error instanceof DatabaseFailure) return giveUp(`The archive cannot be used: ${error.message}`);
    throw error;
  }
}

async function list(stores: Stores, { json }: CommandOptions): Promise<number> {
  const tables = await readListing(stores);
  const deleted = await stores.archive.inventory.deleted();
  const marks = deleted.map(({ room, networkId }) => {
    const isErased = !tables.some((table) => table.networkId === networkId);
    return `${room} is deleted${isErased ? "" : ", but not yet erased"} (${networkId}).`;
  });
  console.log(json ? JSON.stringify({ tables, deleted }) : [...listingLines(tables), ...marks].join("\n"));
  return 0;
}

async function remove(stores: Stores, { name, yes, folder, databaseUrl }: CommandOptions): Promise<number> {
  const { inventory } = stores.archive;
  const table = pick([...(await inventory.tables()), ...(await inventory.deleted())], name, "table");
  if (!table.ok) return giveUp(table.error);
  const listed = await readListing(stores, table.value.networkId);
  if (listed.length > 0) console.log(listingLines(listed).join("\n"));
  const place = `${folder} and ${databaseUrl === undefined ? "its SQLite archive" : "the Postgres archive at DATABASE_URL"}`;
  if (!yes && !(await confirm(`Delete ${table.value.room} from ${place}? There may be no other copy. [y/N] `)))
    return giveUp("Nothing was deleted. A script can pass --yes.");
  await inventory.markDeleted(table.value);
  if (!(await erase(stores, table.value))) return 1;
  if (!(await inventory.isDeleted(table.value.networkId)))
    return giveUp(`Another command has allowed ${table.value.room} again.`);
  console.log(`Deleted ${table.value.room} from ${place}.`);
  return 0;
}

async function allow(stores: Stores, { name }: CommandOptions): Promise<number> {
  const table = pick(await stores.archive.inventory.deleted(), name, "deleted table");
  if (!table.ok) return giveUp(table.error);
  // The remains of an interrupted deletion would be a damaged archive.
  if (!(await erase(stores, table.value))) return 1;
  await stores.archive.inventory.unmarkDeleted(table.value.networkId);
  console.log(`The gateway may serve ${table.value.room} again.`);
  return 0;
}

function pick(tables: readonly NamedTable[], name: string, kind: string): Result<NamedTable, string> {
  const named = attemptParse(() => tableOf({ table: name }));
  if (!named.ok) return named;
  const { table: code, networkId: id } = named.value;
  // Several tables can have a link's code, so its network ID decides.
  const found = tables.filter(({ room, networkId }) => (id === undefined ? room === code : networkId === id));
  const ids = [...new Set(found.map(({ networkId }) => networkId))];
  if (ids.length > 1) return err(`Several tables have the code ${code}. Use a network ID: ${ids.join(" or ")}`);
  const [table] = found;
  if (table === undefined) return err(`The archive has no ${kind} ${id ?? code}.`);
  return code === id || code === table.room
    ? ok(table)
    : err(`The link has the code ${code}, but the network ID of ${table.room}. Use only the code or only the ID.`);
}

async function erase(stores: Stores, table: NamedTable): Promise<boolean> {
  // A gateway that has not seen the mark would take the missing blocks for a loss.
  await sleep(2 * NOTICE_MS);
  for (let tries = 1; ; tries++) {
    try {
      await eraseTable(stores, table.networkId);
      return true;
    } catch (error) {
      if (tries === ERASE_TRIES) {
        console.error(
          `${table.room} is marked as deleted, but data remains: ${messageIn(error)}. Run the command again.`,
        );
        return false;
      }
      await sleep(NOTICE_MS);
    }
  }
}
