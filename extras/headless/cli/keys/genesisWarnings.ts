/** What the founders must know about a genesis file, and would overlook in its summary. */
import { checksum } from "ox/Address";
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { Allocated } from "@/extras/ethereum/alloc/allocFile";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import type { Snapshot } from "@/extras/ethereum/snapshotFile/verify";
import type { GenesisFile } from "@/extras/headless/keys/genesisFile";
import { countOf } from "@/lib/base/format";
import { EVM_RULES_RANGES, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { harmIn } from "@/lib/protocol/chain/harm";

/** Accounts whose keys stand in the manuals of development tools. */
const PUBLIC_ACCOUNTS = [
  ...DEVELOPMENT_ACCOUNTS.map(({ address }) => address),
  // Hardhat funds ten more accounts of the same mnemonic.
  "0xBcd4042DE499D14e55001CcbB24a551F3b954096",
  "0x71bE63f3384f5fb98995898A86B02Fb2426c5788",
  "0xFABB0ac9d68B0B445fB7357272Ff202C5651694a",
  "0x1CBd3b2770909D4e10f157cABC84C7264073C9Ec",
  "0xdF3e18d64BC6A983f673Ab319CCaE4f1a57C7097",
  "0xcd3B766CCDd6AE721141F452C550Ca635964ce71",
  "0x2546BcD3c84621e976D8185a91A922aE77ECEc30",
  "0xbDA5747bFD65F08deb54cb465eB87D40e51B197E",
  "0xdD2FD4581271e230360230F9337D5c0430Bf44C0",
  "0x8626f6940E2eb28930eFb4CeF49B2d1F2C9C1199",
  // `geth --dev`.
  "0x71562b71999873DB5b286dF957af199Ec94617F7",
  // Besu's development network.
  "0xFE3B557E8Fb62b89F4916B721be55cEb828dBd73",
  "0x627306090abaB3A6e1400e9345bC60c78a8BEf57",
  "0xf17f52151EbEF6C7334FAD080c5704D77216b732",
];

export interface Sources {
  readonly allocated?: Allocated | undefined;
  readonly snapshot?: Snapshot | undefined;
}

/** @param sources the files of `--alloc` and `--from`, which `--show` does not have */
export function genesisWarnings(
  { genesis, alloc = [] }: GenesisFile,
  { allocated, snapshot }: Sources,
): readonly string[] {
  const { evm } = genesis.params;
  if (evm === undefined) return [];
  const funded = [evm, snapshot?.table.params.evm].flatMap((each) => each?.accounts ?? []);
  const present = new Set([...funded.map(({ address }) => address), ...alloc.map(({ address }) => `0x${address}`)]);
  const known = PUBLIC_ACCOUNTS.filter((address) => present.has(address.toLowerCase()));
  const keyed = (allocated?.keyed ?? []).map((key) => checksum(`0x${key.replace(/^0x/i, "").toLowerCase()}`));
  return [
    harmIn(genesis.params) ?? false,
    deadlineWarning(evm),
    known.length > 0 &&
      `the chain has ${countOf(known.length, "development account")} whose private keys are public, so any client can take their ether and use their rights in contracts: ${known.join(", ")}`,
    keyed.length > 0 && `the file of --alloc holds private keys, so its readers control ${keyed.join(", ")}`,
    allocated?.chainId !== undefined && chainIdWarning(allocated.chainId, networkIdOf(genesis), evm),
    snapshot !== undefined && lossOf(snapshot),
  ].flatMap((text) => (text === false ? [] : [`Warning: ${text}.`]));
}

/** A snapshot cannot show that it has the old table's last transaction. */
export const lossOf = ({ certificate: { state } }: Snapshot): string =>
  `the new table continues after Ethereum block ${state.blockNumber} of ${new Date(state.timestampMs).toJSON()}, and lacks every later transaction of the old table, even a final one`;

/** The practice L1, `geth --dev` and anvil, whose blocks are final within seconds. */
const LOCAL_L1S: readonly number[] = [PRACTICE_L1.chainId, 1_337, 31_337];
/** A public L1 takes up to 20 minutes to finalize a deposit, and longer when it has trouble. */
const PUBLIC_DEADLINE_SECONDS_MIN = 3_600;

const deadlineWarning = ({ l1 }: EvmParams): string | false =>
  l1 !== undefined &&
  !LOCAL_L1S.includes(l1.chainId) &&
  l1.deadlineSeconds < PUBLIC_DEADLINE_SECONDS_MIN &&
  `a deadline of ${l1.deadlineSeconds} s is too short for a public Layer 1: a deposit can miss it while it waits for finality, and any account can then freeze the portal permanently`;

/** The file's ID is not the default, because a transaction that was signed for the file's chain would then be valid here too. */
function chainIdWarning(ofFile: string, networkId: string, evm: EvmParams): string | false {
  const own = chainIdOf(networkId, evm);
  if (String(own) === ofFile) return false;
  const way =
    Number(ofFile) <= EVM_RULES_RANGES.chainId[1]
      ? `To keep the ID, write the genesis again with --param evm.chainId=${ofFile}; transactions that were signed for the file's chain can then be replayed`
      : `A table's chain ID is at most ${EVM_RULES_RANGES.chainId[1]}`;
  return `the file of --alloc has the chain ID ${ofFile}, but the table has ${own}. ${way}`;
}
