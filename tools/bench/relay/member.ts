/** A member of a room that speaks the relay's protocol itself, without a validator. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { WebSocket } from "ws";
import type { StreamId } from "@/lib/network/signaling/fields";
import { PEER_BYTES, ROUTE, relayPath } from "@/lib/network/signaling/relayPacket";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { post } from "@/tools/servers/wire";

/** Members that the server has not heard from expire after 45 s. */
const ALIVE_MS = 10_000;

/** @param address the member's IP address, as a proxy would report it */
export async function joinRelay(origin: string, room: string, address: string) {
  const person = await createPerson("Ada");
  const stream = randomBytes(16).toString("hex") as StreamId;
  async function call(endpoint: string, body: object): Promise<void> {
    const place = { port: Number(new URL(origin).port), path: `/api/rooms/${room}/${endpoint}`, address };
    const { status, text } = await post(place, JSON.stringify({ stream, ...body }));
    if (status !== 200) throw new Error(`${endpoint}: got ${status} ${text}`);
  }
  await call("join", { presence: await person.presence(room, { issuedAtMs: Date.now() }) });
  const url = origin.replace("http", "ws") + relayPath(room, person.session, stream);
  const socket = new WebSocket(url, { headers: { "x-forwarded-for": address } });
  await once(socket, "open");
  const signal = () => call("signal", { messages: [{ type: "alive", sessions: [person.session] }] });
  const alive = setInterval(signal, ALIVE_MS);
  socket.once("close", () => clearInterval(alive));
  return {
    socket,
    signal,
    /** A packet for this member. */
    packet: (bytes: number): Buffer =>
      Buffer.concat([Buffer.of(ROUTE.onward), Buffer.from(person.session, "hex").subarray(0, PEER_BYTES)], bytes),
  };
}
