/** The JSON fields of a table's parameters, for requests to the server and for genesis files. */
import * as z from "zod/mini";
import { type IntegerSpec, mapParams, type ParamName, type Params, SUBMITTERS_MAX } from "@/lib/protocol/chain/params";
import { evmField } from "./evmField";
import { keyField } from "./fields";

type Field<T> = z.ZodMiniType<NonNullable<T>, NonNullable<T>>;
type ParamFields = {
  readonly [K in ParamName]: undefined extends Params[K] ? z.ZodMiniOptional<Field<Params[K]>> : Field<Params[K]>;
};

const keysField = z.readonly(z.array(keyField).check(z.maxLength(SUBMITTERS_MAX)));

/** @param integerField returns the schema of an integer parameter, which may leave the range to `validateParams` */
export const paramFields = (integerField: (spec: IntegerSpec, name: ParamName) => z.ZodMiniType): ParamFields =>
  mapParams((spec, name) => {
    const field =
      spec.type === "integer"
        ? integerField(spec, name)
        : spec.type === "choice"
          ? z.enum(spec.choices)
          : { keys: keysField, evm: evmField }[spec.type];
    return spec.isOptional ? z.optional(field) : field;
  }) as ParamFields;
