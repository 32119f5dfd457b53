/**
 * The control socket of a running validator: one JSON request and one JSON response for each connection. It is a Unix
 * socket in a subfolder of the data folder that only the owner can enter. On Windows it is a named pipe, to which by
 * default only its creator and administrators can write.
 */
import { hash } from "node:crypto";
import { once } from "node:events";
import { chmodSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { makeFolder } from "@/lib/base/files/privateFiles";

/** The list of 64 validators has about 30 KB, and 2 MB if each of them has the largest number of the largest amendments. */
const MESSAGE_CHARS_MAX = 4 * 1024 * 1024;
const TIMEOUT_MS = 30_000;
/** A socket's path has at most 103 bytes on macOS and 107 on Linux, and a longer one would be cut off. */
const PATH_BYTES_MAX = 100;
const IS_WINDOWS = process.platform === "win32";

/**
 * Listens until the returned function is called. The caller must hold the lock of the data folder, which proves that an
 * existing socket was left by a crash.
 * @param respond must not reject
 */
export async function serveControl(folder: string, respond: (line: string) => Promise<unknown>): Promise<() => void> {
  const directory = resolve(folder, "control");
  const removeSocket = (): void => rmSync(join(directory, "socket"), { force: true });
  if (!IS_WINDOWS) {
    makeFolder(directory);
    chmodSync(directory, 0o700);
    removeSocket();
  }
  const server = createServer((socket) => {
    firstLine(socket).then(
      async (line) => socket.end(`${JSON.stringify(await respond(line))}\n`),
      () => socket.destroy(),
    );
  });
  await withAddress(folder, (address) => once(server.listen(address), "listening"));
  // A failed accept, as when no file descriptor is left, must not end the validator.
  server.on("error", () => undefined);
  return () => {
    server.close();
    removeSocket();
  };
}

/** Resolves to the response. @throws errors of the socket, such as ENOENT or ECONNREFUSED if no validator runs */
export async function askControl(folder: string, request: unknown): Promise<unknown> {
  const socket = await withAddress(folder, async (address) => {
    const opening = connect(address);
    await once(opening, "connect");
    return opening;
  });
  socket.write(`${JSON.stringify(request)}\n`);
  return JSON.parse(await firstLine(socket).finally(() => socket.destroy()));
}

/** A path that is too long is reached through a temporary symbolic link. */
async function withAddress<T>(folder: string, use: (address: string) => Promise<T>): Promise<T> {
  if (IS_WINDOWS) return use(`\\\\.\\pipe\\roundtable-${hash("sha256", realpathSync.native(folder), "hex")}`);
  const directory = resolve(folder, "control");
  const isShort = (path: string): boolean => Buffer.byteLength(path) <= PATH_BYTES_MAX;
  if (isShort(join(directory, "socket"))) return use(join(directory, "socket"));
  const temporary = mkdtempSync(join(isShort(join(tmpdir(), "rt-XXXXXX/to/socket")) ? tmpdir() : "/tmp", "rt-"));
  try {
    symlinkSync(directory, join(temporary, "to"));
    return await use(join(temporary, "to", "socket"));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

function firstLine(socket: Socket): Promise<string> {
  return new Promise((done, fail) => {
    let text = "";
    socket.setEncoding("utf8").setTimeout(TIMEOUT_MS, () => socket.destroy(new Error("no response in time")));
    socket.on("error", fail).on("close", () => fail(new Error("the connection was closed")));
    socket.on("data", (chunk: string) => {
      text += chunk;
      if (text.length > MESSAGE_CHARS_MAX) socket.destroy(new Error("the message is too long"));
      else if (text.includes("\n")) done(text.slice(0, text.indexOf("\n")));
    });
  });
}
