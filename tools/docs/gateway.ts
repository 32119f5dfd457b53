/** Reads what a running gateway says about itself: its OpenAPI document, its limits and its metrics. */

import { startTestGateway } from "@/extras/gateway/testing/testGateway";
import { present } from "@/lib/base/assert";
import { code, paragraphs, table } from "./markdown";

/** The parts of JSON Schema that the gateway's document uses. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}

type Content = Readonly<Record<string, { readonly schema: Schema }>>;

export interface Operation {
  readonly method: string;
  readonly path: string;
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  readonly parameters?: readonly {
    name: string;
    in: string;
    required?: boolean;
    description?: string;
    schema: Schema;
  }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export interface GatewayFacts {
  readonly operations: readonly Operation[];
  readonly schemas: Document["components"]["schemas"];
  readonly limits: Readonly<Record<string, number>>;
  /** In the text format of Prometheus. */
  readonly metrics: string;
}

export async function readGateway(): Promise<GatewayFacts> {
  const gateway = await startTestGateway();
  try {
    const { paths, components }: Document = await (await gateway.ask("/openapi.json")).json();
    return {
      operations: Object.entries(paths).flatMap(([path, methods]) =>
        Object.entries(methods).map(([method, operation]) => ({ ...operation, method: method.toUpperCase(), path })),
      ),
      schemas: components.schemas,
      limits: await (await gateway.ask("/limits")).json(),
      metrics: await (await gateway.ask("/metrics")).text(),
    };
  } finally {
    await gateway.close();
  }
}

export function endpointEntry({ operations }: GatewayFacts, id: string): string {
  const found = operations.find(({ operationId }) => operationId === id);
  const { method, path, summary, description: note = "", parameters = [] } = present(found, `the operation ${id}`);
  // The page explains `{table}` once, for all endpoints.
  const rows = parameters
    .filter(({ name, in: place }) => name !== "table" || place !== "path")
    .map(({ name, in: place, required, description = "" }) => [
      code(name),
      required && place !== "path" ? `${place}, required` : place,
      description,
    ]);
  return paragraphs([`### ${method} ${path}`, summary, note, table(["Parameter", "In", "Description"], rows)]);
}

/** The fields of a schema that have a description. */
export function fieldTable({ schemas }: GatewayFacts, name: string): string {
  const fields = Object.entries(present(schemas[name]?.properties, `the schema ${name}`));
  const rows = fields.flatMap(([field, { description }]) => (description ? [[code(field), description]] : []));
  return table(["Field", "Description"], rows);
}

export const limitTable = ({ limits, schemas }: GatewayFacts): string =>
  table(
    ["Limit", "Value", "Description"],
    Object.entries(limits).map(([name, value]) => [
      code(name),
      value,
      schemas.Limits?.properties?.[name]?.description ?? "",
    ]),
  );

/** Without the standard metrics of the Node process, which differ between operating systems. */
export const metricTable = (metrics: string): string =>
  table(
    ["Metric", "Type", "Description"],
    Array.from(
      metrics.matchAll(/^# HELP (roundtable_(?!process_|nodejs_)\w+) (.*)\n# TYPE \1 (\w+)/gm),
      ([, name = "", help = "", type = ""]) => [code(name), type, help],
    ),
  );
