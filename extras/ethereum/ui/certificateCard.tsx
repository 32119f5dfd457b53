"use client";
/** The newest block whose state a quorum has signed, and each seat's part in that certificate. */
import { Hash } from "@/components/glyphs/hash";
import { Row, Rows } from "@/components/inspect/rows";
import { Badge } from "@/components/ui/badge";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { describeQuorum } from "@/extras/ethereum/page/selectors/certifiedText";
import { useNodeState } from "@/extras/ethereum/page/wallet/useWallet";
import { useTabState } from "@/lib/page/state/useTab";
import { Card } from "./card";
import { BlockLink } from "./explorer/links";
import { AnotherTab, HeadRow } from "./nodeStatus";

export function CertificateCard({ node }: { readonly node: EthereumNode }) {
  const { head, durable, certified, differing } = useNodeState(node);
  const table = useTabState(({ view }) => view.table);
  return (
    <Card title="State certificate">
      <Rows>
        {head !== null && <HeadRow number={head.number} durable={durable} />}
        <Row name="Certified block">
          {certified === null ? (
            <span className="text-muted">none yet</span>
          ) : (
            <BlockLink number={certified.blockNumber} />
          )}
        </Row>
        {certified !== null && (
          <Row name="Its state root">
            <Hash hash={certified.stateRoot.slice(2)} whole className="text-xs" />
          </Row>
        )}
      </Rows>
      {table !== null && (certified !== null || differing.length > 0) && (
        <ul aria-label="Signers" className="-mt-3 divide-y divide-line border-line border-y text-sm">
          {table.validators.map(({ name, signingKey }) => (
            <li key={signingKey} className="flex min-h-9 items-center justify-between gap-3 py-1">
              <span className="truncate">{name}</span>
              <Vote
                differs={differing.includes(signingKey)}
                hasSigned={certified?.signers.includes(signingKey) === true}
              />
            </li>
          ))}
        </ul>
      )}
      {table !== null && <p className="text-muted text-sm">{describeQuorum(table)}</p>}
      <AnotherTab hasHint />
    </Card>
  );
}

function Vote({ differs, hasSigned }: Readonly<Record<"differs" | "hasSigned", boolean>>) {
  if (differs) return <Badge tone="fail">state differs</Badge>;
  return hasSigned ? <Badge tone="final">signed</Badge> : <Badge>no vote</Badge>;
}
