/** Finds the blocks of an archive that cannot be proven for lack of certificates, and adds certificates later (P22). */
import { sql } from "kysely";
import { fromHex } from "@/lib/base/bytes";
import { certificateCodec, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Height, NetworkId } from "@/lib/protocol/chain/ids";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { PROOF_BLOCKS_MAX } from "@/lib/validator/machine/sync/proof";
import type { Span } from "@/lib/validator/records/blocks";
import type { Database } from "./database";

export interface Certificates {
  /** The first height of the span that has no certificate within {@link PROOF_BLOCKS_MAX} blocks; null if there is none. */
  firstUnproven(span: Span): Promise<Height | null>;
  /** Stores a verified certificate with the block that it names, if that block is here and has none. */
  certify(certificate: FinalityCertificate): Promise<void>;
}

export function createCertificates(database: Database, networkId: NetworkId): Certificates {
  const network_id = fromHex(networkId);
  return {
    async firstUnproven({ from, until }) {
      const row = await database
        .selectFrom("blocks")
        .select("height")
        .where("network_id", "=", network_id)
        .where("height", ">=", from)
        .where("height", "<", until)
        .where("certificate", "is", null)
        .where(({ not, exists, selectFrom }) =>
          not(
            exists(
              selectFrom("blocks as later")
                .select("later.height")
                .where("later.network_id", "=", network_id)
                .whereRef("later.height", ">", "blocks.height")
                .where("later.height", "<", sql<number>`blocks.height + ${sql.lit(PROOF_BLOCKS_MAX)}`)
                .where("later.certificate", "is not", null),
            ),
          ),
        )
        .orderBy("height")
        .limit(1)
        .executeTakeFirst();
      return row?.height ?? null;
    },
    async certify(certificate) {
      await database
        .updateTable("blocks")
        .set({ certificate: certificateCodec(SEATS_MAX).encode(certificate) })
        .where("network_id", "=", network_id)
        .where("height", "=", certificate.height)
        .where("block_id", "=", fromHex(certificate.blockId))
        .where("certificate", "is", null)
        .execute();
    },
  };
}
