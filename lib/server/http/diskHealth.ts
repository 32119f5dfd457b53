/** The state of the gateway's folder, as the health reports of the gateway and of its web server show it. */
export const DISK_STATES = ["ok", "full", "unwritable"] as const;
export type DiskState = (typeof DISK_STATES)[number];

/** @param disk undefined for a web server without a gateway */
export const withDisk = (health: { readonly status: "ok" | "degraded" }, disk: DiskState | undefined) =>
  disk === undefined ? health : { ...health, status: disk === "ok" ? health.status : "degraded", disk };
