/** `POST /api/devnet`: passes a page's order to the devnet's validators, if the page has the secret from the link. */
import { hash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { controlSchema, type Outcome } from "@/extras/devnet/protocol";
import { err, ok, type Result } from "@/lib/base/result";
import { parse } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { Handle } from "@/lib/server/front/front";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import type { Validators } from "./keepValidators";
import { jsonIn } from "./keptTable";

export function createControl(secret: string, validators: Pick<Validators, "ask">): Handle {
  async function obey(request: IncomingMessage): Promise<Result<Outcome, Refusal>> {
    if (request.method !== "POST") return err(refuse("method-not-allowed", `got ${request.method}, want POST`));
    // The front has already read the body.
    const asked = parse(controlSchema, jsonIn(new TextDecoder().decode(Buffer.from(request.read() ?? ""))));
    if (!asked.ok) return asked;
    if (!timingSafeEqual(digestOf(asked.value.secret), digestOf(secret)))
      return err(refuse("not-starter", "got a wrong secret, want the one in the link that this devnet has printed"));
    const outcome = await validators.ask(asked.value.order);
    return outcome === null ? err(refuse("unreachable", "the devnet's validators do not respond")) : ok(outcome);
  }

  return async (request, response) => {
    const outcome = await obey(request);
    if (!outcome.ok) return respondWithRefusal(request, response, outcome.error);
    response.writeHead(200, {
      ...SECURITY_HEADERS,
      "content-security-policy": DATA_POLICY,
      "content-type": "application/json",
      "cache-control": "no-store",
    });
    response.end(JSON.stringify(outcome.value));
  };
}

/** `timingSafeEqual` needs inputs of equal length. */
const digestOf = (secret: string): Buffer => hash("sha256", secret, "buffer");
