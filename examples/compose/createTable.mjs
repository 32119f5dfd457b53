// `node createTable.mjs SERVER FILE` creates a table and stores its room code in FILE, unless FILE exists.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

const [server, file] = process.argv.slice(2);

if (!existsSync(file)) {
  const response = await fetch(`${server}/api/rooms`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name: "Devnet", seats: 4 }),
  });
  if (!response.ok) throw new Error(`The server responded with ${response.status}: ${await response.text()}`);
  writeFileSync(`${file}.new`, (await response.json()).code, { flush: true });
  renameSync(`${file}.new`, file);
}

const code = readFileSync(file, "utf8");
console.log(`Table  http://localhost:3000/r/${code}?watch`);
console.log(`API    http://localhost:3001/api/v1/tables/${code}`);
