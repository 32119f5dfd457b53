/**
 * The signaling API: rooms, joins, signals and event streams. This route takes every path under /api, and the table
 * ROUTES in lib/server/routes.ts gives each path its handlers. To save CPU time and memory, `npm start` calls
 * the same function without Next's router (lib/server/front/api.ts).
 */
import { routes } from "@/lib/server/instance";

export const runtime = "nodejs";
export const dynamic = "force-dynamic";

export { routes as GET, routes as POST, routes as PUT, routes as PATCH, routes as DELETE, routes as OPTIONS };
