/** Closes a SQLite store or engine, and waits until it is closed. */
export async function end(database: { close(): void; closed(): Promise<unknown> }): Promise<void> {
  database.close();
  await database.closed();
}
