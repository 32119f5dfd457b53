/**
 * A genesis file states a table's genesis (P1) as readable JSON, for founders that agree on it in advance (P36). The file
 * also states the network ID, which serves as its checksum.
 */

import * as z from "zod/mini";
import { allocJson, readAlloc } from "@/extras/ethereum/alloc/allocJson";
import { err, ok, type Result } from "@/lib/base/result";
import { createDocument, GENESIS_FORMAT, readDocument } from "@/lib/cli/document";
import { nameField, networkField, parse, roomField } from "@/lib/network/signaling/fields";
import { paramFields } from "@/lib/network/signaling/paramFields";
import { type Alloc, pieceHash, piecesOf } from "@/lib/protocol/chain/evmAlloc";
import { type Genesis, networkIdOf, UNBOUNDED_LOG_VERSION, validateGenesis } from "@/lib/protocol/chain/genesis";
import { identityLine, parseIdentity } from "@/lib/protocol/chain/identityLine";
import { PARAMS, type Params, unboundedParams } from "@/lib/protocol/chain/params";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { SEATS_MAX, type Validator } from "@/lib/protocol/chain/validatorSet";

export interface GenesisFile extends PinnedGenesis {
  /** Present if the genesis lists the pieces of these accounts (E15). */
  readonly alloc?: Alloc | undefined;
}

/** A genesis file is public. */
const FILE_MODE = 0o644;

/** `validateGenesis` checks the ranges. Genesis version 3 has no `maxLogSize`, and always has the other two. */
const { maxLogSize: _unbounded, ...fields } = paramFields(() => z.number());
const paramsSchema = z.strictObject({ ...fields, awayMs: z.number(), dedupWindow: z.number() });

/** The parameters that have a single value. */
const PARAMETERS = Object.entries(PARAMS).flatMap(([name, { type }]) =>
  name in fields && (type === "integer" || type === "choice") ? [name] : [],
);

const fileSchema = z.strictObject({
  format: z.literal(GENESIS_FORMAT),
  networkId: networkField,
  roomCode: roomField,
  name: nameField,
  genesisTime: z.string(),
  api: z.boolean(),
  validators: z.array(z.strictObject({ name: nameField, identity: z.string() })).check(z.maxLength(SEATS_MAX)),
  params: z.record(z.string(), z.unknown()),
  alloc: z.optional(z.unknown()),
});

/** Checks named parameters, and completes them to those of genesis version 3. */
export function readParams(given: Readonly<Record<string, unknown>>): Result<Params, string> {
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(paramsSchema.shape, name));
  if (unknown !== undefined)
    return err(`got the unknown parameter ${JSON.stringify(unknown.slice(0, 40))}, want ${PARAMETERS.join(", ")}`);
  const parsed = parse(paramsSchema, given);
  if (!parsed.ok) return err(parsed.error.detail.replace(/^body\./, "parameter "));
  if (parsed.value.evm?.rules?.development) return err("got evm.rules.development, which only a devnet can set");
  return ok(unboundedParams({ ...parsed.value, maxLogSize: 0 }));
}

/** The content of the genesis file. @param pinned has a valid genesis of version 3 */
export function genesisJson({ genesis, api, alloc }: GenesisFile) {
  const { maxLogSize: _fixed, ...params } = genesis.params;
  return {
    format: GENESIS_FORMAT,
    networkId: networkIdOf(genesis),
    roomCode: genesis.roomCode,
    name: genesis.name,
    genesisTime: new Date(genesis.genesisTimeMs).toISOString(),
    api,
    validators: genesis.validators.map((validator) => ({ name: validator.name, identity: identityLine(validator) })),
    params,
    ...(alloc && { alloc: allocJson(alloc) }),
  };
}

/** An existing file is never overwritten. */
export async function createGenesisFile(path: string, pinned: GenesisFile): Promise<Result<null, string>> {
  const created = await createDocument(path, genesisJson(pinned), FILE_MODE);
  return created.ok ? created : err(`Cannot create the genesis file ${path}: ${created.error}.`);
}

/** An error is a sentence that names the file and the cause. */
export function readGenesisFile(path: string): Result<GenesisFile, string> {
  const document = readDocument(path, GENESIS_FORMAT);
  const pinned = document.ok ? pinnedIn(document.value.json) : document;
  return pinned.ok ? pinned : err(`Cannot use the genesis file ${path}: ${pinned.error}`);
}

function pinnedIn(json: unknown): Result<GenesisFile, string> {
  const file = parse(fileSchema, json);
  if (!file.ok) return err(file.error.detail.replace(/^body(\.|: )/, "").replace("a undefined", "nothing"));
  const { networkId, roomCode, name, genesisTime, api } = file.value;
  const params = readParams(file.value.params);
  if (!params.ok) return params;
  const validators: Validator[] = [];
  for (const validator of file.value.validators) {
    const identity = parseIdentity(validator.identity);
    if (!identity.ok) return err(`validator ${validator.name}: ${identity.error}`);
    validators.push({ ...identity.value, name: validator.name });
  }
  // Without a time zone, the same file would mean a different genesis on each machine.
  const genesisTimeMs = /-\d\d-\d\d[T ].*(Z|[+-]\d\d:?\d\d)$/.test(genesisTime) ? Date.parse(genesisTime) : Number.NaN;
  if (Number.isNaN(genesisTimeMs))
    return err(
      `got genesisTime ${JSON.stringify(genesisTime.slice(0, 40))}, want a time like 2030-01-31T12:00:00.000Z`,
    );
  const version = UNBOUNDED_LOG_VERSION;
  const genesis: Genesis = { version, roomCode, name, params: params.value, genesisTimeMs, validators };
  const error = validateGenesis(genesis);
  if (error !== undefined) return err(error);
  const alloc = file.value.alloc === undefined ? ok(undefined) : readAlloc(file.value.alloc);
  if (!alloc.ok) return err(`alloc: ${alloc.error}`);
  if (networkIdOf(genesis) === networkId && isAllocOf(genesis, alloc.value))
    return ok({ genesis, api, ...(alloc.value && { alloc: alloc.value }) });
  return err("its content does not match its networkId, so the file was edited or damaged");
}

function isAllocOf({ params }: Genesis, alloc: Alloc | undefined): boolean {
  const pieces = alloc === undefined ? ok([]) : piecesOf(alloc);
  return pieces.ok && pieces.value.map(pieceHash).join() === (params.evm?.rules?.alloc ?? []).join();
}
