/** B2: the portal's address, and the transaction with which any account deploys it there. */
import { encode } from "ox/AbiParameters";
import { fromCreate2 } from "ox/ContractAddress";
import { concat, type Hex } from "ox/Hex";
import { ABI, CODE } from "./compiledPortal";
import { CODE as CODE_2 } from "./compiledPortal2";

export const PORTAL_ABI = ABI;

export interface PortalParams {
  /** 64 hex digits, with or without `0x`. */
  readonly networkId: string;
  /** The hash of the first committee. */
  readonly committee: Hex;
  readonly deadlineSeconds: number;
  /** Absent for the first version. */
  readonly portalVersion?: 2 | undefined;
}

const CREATE2_DEPLOYER = "0x4e59b44847b379578588920ca78fbf26c0b4956c";
const SALT: Hex = `0x${"00".repeat(32)}`;
const CONSTRUCTOR = [{ type: "bytes32" }, { type: "bytes32" }, { type: "uint64" }] as const;

/** In lower case. */
export const portalAddress = (params: PortalParams): Hex =>
  `0x${fromCreate2({ from: CREATE2_DEPLOYER, salt: SALT, bytecode: creationCode(params) })
    .slice(2)
    .toLowerCase()}`;

/** On an L1 without the CREATE2 deployer, this transaction succeeds and deploys nothing. */
export const portalDeployment = (params: PortalParams): { to: Hex; data: Hex } => ({
  to: CREATE2_DEPLOYER,
  data: concat(SALT, creationCode(params)),
});

const creationCode = ({ networkId, committee, deadlineSeconds, portalVersion }: PortalParams): Hex =>
  concat(
    portalVersion === 2 ? CODE_2 : CODE,
    encode(CONSTRUCTOR, [`0x${networkId.replace(/^0x/, "")}`, committee, BigInt(deadlineSeconds)]),
  );
