/** The methods that give a client the newest certified state (E17) and its snapshot (E18), which the client checks, and the state of the bridge. */

import { certificateCodec } from "@/extras/ethereum/certificates/format";
import { encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Executor } from "@/extras/ethereum/executor/types";
import { PIECES_PER_REQUEST_MAX } from "@/extras/ethereum/snapshot/pieces";
import { present } from "@/lib/base/assert";
import { bytesOf, hexOf, type Methods, parseCount, parseData, parseList, quantity } from "./params";

export type CertifiedStates = Pick<Executor, "certificate" | "pieces">;

export const certifiedMethods = (chain: EvmChain, states: CertifiedStates): Methods => ({
  roundtable_getCertificate() {
    const certificate = states.certificate();
    if (certificate === null) return null;
    const { tableHeight, blockNumber, blockHash, stateRoot } = certificate.state;
    return {
      certificate: hexOf(certificateCodec.encode(certificate)),
      header: encodeHeader(present(chain.header(blockNumber), "the certified block"), FIXED_HEADER),
      tableHeight: quantity(tableHeight),
      blockNumber: quantity(blockNumber),
      blockHash,
      stateRoot,
      signers: certificate.votes.map(({ signingKey }) => signingKey),
    };
  },
  roundtable_getBridge: () => chain.bridge(),
  roundtable_getPieces([tableHeight, list]) {
    const keys = parseList(list, "keys", PIECES_PER_REQUEST_MAX).map((key) => bytesOf(parseData(key, "keys")));
    return states.pieces(parseCount(tableHeight, "tableHeight"), keys).map(hexOf);
  },
});
