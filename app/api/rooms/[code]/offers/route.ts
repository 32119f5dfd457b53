/** `/api/rooms/:code/offers` keeps and lists offers of a new table: lib/network/signaling/offer.ts. */
import { routes } from "@/lib/network/server/instance";

export const runtime = "nodejs";
export const dynamic = "force-dynamic";

export const { GET, POST, PUT, PATCH, DELETE, OPTIONS } = routes.offers;
