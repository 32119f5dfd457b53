/** The four stories of a table that settles on a Layer 1. Only the Bridge view loads them. */
import { present } from "@/lib/base/assert";
import { countOf } from "@/lib/base/format";
import type { Act, Scenario, Scene, Step } from "@/lib/scenarios/scenario";
import { atWork, finalSince, some } from "@/lib/scenarios/sight";
import { type BridgeOrder, type BridgeSight, PAYEE } from "./bridgeSight";

const ETHER = 10n ** 18n;
/** The least time that a sentence stays on the page. */
const READ_MS = 3_000;
/** A payment that this many blocks have passed over is censored, and not merely late. */
const PASSED_OVER = 6;
/** The injected faults must outlast the deadline. */
const DEADLINE_SECONDS_MAX = 180;

/** The bridge now, when the step began, and when the play began. */
type Readings = Readonly<Record<"now" | "before" | "first", BridgeSight>>;

interface Beat extends Pick<Step, "say" | "act" | "plusMs"> {
  readonly expects: string;
  readonly holds: (bridge: Readings, scene: Scene) => boolean;
}

/** ui/extension.tsx puts the bridge's sight on the stage. */
const sightIn = (extra: Scene["extra"]) => extra as BridgeSight | undefined;

const readings = (scene: Scene): Readings => ({
  now: present(sightIn(scene.extra), "a bridge"),
  before: present(sightIn(scene.extraBefore), "a bridge"),
  first: present(sightIn(scene.extraFirst), "a bridge"),
});

const stepsOf = (...beats: readonly Beat[]): readonly Step[] =>
  beats.map(({ expects, holds, ...rest }, at) => ({
    when: (scene) => at === 0 || readings(scene).now.atMs - readings(scene).before.atMs >= READ_MS,
    expect: { text: expects, holds: (scene) => holds(readings(scene), scene) },
    within: 20,
    plusMs: 30_000,
    ...rest,
  }));

const ordered = (order: BridgeOrder): readonly Act[] => [{ type: "extra", order }];
const tableOf = ({ view }: Pick<Scene, "view">) => present(view.table, "a table");
const quorumOf = (scene: Scene): string => `${tableOf(scene).q} of ${countOf(tableOf(scene).n, "seat")}`;
/** The fewest seats that leave the others below a quorum (P2). */
const blocking = (scene: Pick<Scene, "view">): number => tableOf(scene).n - tableOf(scene).q + 1;

/** The portal has paid this amount, and the account has got it, less the fees on the L1. */
const isPaidOut = ({ now, before }: Readings, wei: bigint): boolean =>
  wei > 0n && now.locked <= before.locked - wei && now.l1Balance > before.l1Balance + wei - ETHER / 100n;

function obstacleOf(bridge: BridgeSight | undefined, l2Wei: bigint): string | null {
  if (bridge === undefined) return "The page has not found the portal yet.";
  if (bridge.isFrozen) return "The portal is frozen.";
  return bridge.l2Balance < l2Wei ? "It needs 1 ETH on the L2: deposit first." : null;
}

const funding = (scene: Scene) => (readings(scene).now.l1Balance < 3n * ETHER ? ordered({ type: "fund" }) : []);

const deposit: Scenario = {
  id: "deposit",
  title: "Deposit",
  sees: "Ether is locked on the L1, and arrives once a quorum has reported it.",
  needs: { seats: [1, 64], cast: 0 },
  obstacle: ({ extra }) => obstacleOf(sightIn(extra), 0n),
  steps: stepsOf(
    {
      say: () => "You start with test ether on the L1, from its faucet.",
      act: funding,
      expects: "You have at least 3 ETH on the L1",
      holds: ({ now }) => now.l1Balance >= 3n * ETHER,
    },
    {
      say: () => "You send 2 ETH to the portal. The portal locks the ether, and appends your deposit to its inbox.",
      act: () => ordered({ type: "deposit", wei: 2n * ETHER }),
      expects: "The portal holds 2 ETH more, and its inbox has grown",
      holds: ({ now, before }) => now.locked >= before.locked + 2n * ETHER && now.deposits.made > before.deposits.made,
    },
    {
      say: (scene) =>
        `Each seat reads the inbox, and reports it to the table. When ${quorumOf(scene)} have reported the same deposit, the L2 mints the ether.`,
      expects: "A quorum has reported the deposit, and you have 2 ETH more on the L2",
      holds: ({ now, before, first }) =>
        now.deposits.accepted >= before.deposits.made && now.l2Balance === first.l2Balance + 2n * ETHER,
    },
    {
      say: () => "An output tells the portal that the L2 has executed the deposit. That stops the countdown.",
      expects: "The portal's output covers the deposit, and no countdown runs",
      holds: ({ now, before }) => now.deposits.settled >= before.deposits.made && now.secondsLeft === null,
    },
  ),
};

const covers = (output: BridgeSight["settled"], { withdrawals: [withdrawal] }: BridgeSight): boolean =>
  output !== null && withdrawal !== undefined && output.l2BlockNumber >= withdrawal.l2BlockNumber;

const withdraw: Scenario = {
  id: "withdraw",
  title: "Withdraw",
  sees: "The committee signs the state, and a Merkle proof unlocks the ether.",
  needs: { seats: [1, 64], cast: 0 },
  obstacle: ({ extra }) => obstacleOf(sightIn(extra), ETHER),
  steps: stepsOf(
    {
      say: () => "You send 0.5 ETH to the message passer on the L2, which records your withdrawal.",
      act: (scene) => [...funding(scene), ...ordered({ type: "withdraw", wei: ETHER / 2n })],
      expects: "The withdrawal is final, and the ether has left your L2 account",
      holds: ({ now, before }) =>
        now.withdrawals[0]?.withdrawalHash !== before.withdrawals[0]?.withdrawalHash &&
        now.l2Balance <= before.l2Balance - ETHER / 2n,
    },
    {
      say: (scene) => `${quorumOf(scene)} sign an output: the root of an L2 state that has your withdrawal.`,
      expects: "A quorum has signed an output at or after that block",
      holds: ({ now }, scene) => covers(now.certified, now) && (now.certified?.signers ?? 0) >= tableOf(scene).q,
    },
    {
      say: () => "A relayer takes the output to the L1, where the portal accepts it.",
      expects: "The portal has that output",
      holds: ({ now }) => covers(now.settled, now),
    },
    {
      say: () => "You prove the withdrawal against the output, and the portal pays you.",
      act: () => ordered({ type: "claim" }),
      expects: "The portal has paid 0.5 ETH to your L1 account",
      holds: (bridge) => bridge.now.withdrawals[0]?.stage === "paid" && isPaidOut(bridge, ETHER / 2n),
    },
  ),
};

const PAYMENT = { to: PAYEE, wei: ETHER / 4n } as const;
const isPaidOnce = ({ now, first }: Readings): boolean => now.payeeBalance === first.payeeBalance + PAYMENT.wei;

/** One honest proposer would include the payment, so the seats that cannot lie do not propose. */
const censorship = (scene: Scene): readonly Act[] =>
  scene.cast.map((seat) => ({
    type: "inject",
    seat,
    fault: scene.liars.includes(seat)
      ? { type: "lie", how: "censor", namespace: tableOf(scene).params.evm?.namespace ?? 0, address: PAYEE }
      : { type: "withhold", what: "proposal", rounds: null },
  }));

const force: Scenario = {
  id: "force",
  title: "Censor and force",
  sees: "The validators drop your payment, so you send it through the L1.",
  needs: { seats: [1, 64], cast: 1, liars: 1 },
  obstacle: (sight) =>
    sight.cast.length < tableOf(sight).n
      ? "It needs all validators in this page: one honest proposer ends the censorship."
      : obstacleOf(sightIn(sight.extra), ETHER),
  steps: stepsOf(
    {
      say: ({ cast, liars }) =>
        `The practice validators begin to drop every payment to Bob.${cast.length > liars.length ? " Your own validator is honest, so it stays silent in its turns to propose." : ""}`,
      act: (scene) => [...funding(scene), ...censorship(scene)],
      expects: "Every proposer censors Bob, or is silent",
      holds: (_, scene) => atWork(scene) !== null,
    },
    {
      say: () => "You send Bob 0.25 ETH on the L2. The table goes on making blocks, but none has your payment.",
      act: () => ordered({ type: "pay", ...PAYMENT }),
      expects: `${PASSED_OVER} blocks later, the payment still waits`,
      holds: ({ now, first }, scene) =>
        finalSince(scene) >= PASSED_OVER && now.pending > 0 && now.payeeBalance === first.payeeBalance,
    },
    {
      say: () =>
        "You send the same payment through the portal's inbox. The L2 executes it, although the censorship goes on.",
      act: () => ordered({ type: "force", ...PAYMENT }),
      expects: "Bob has the 0.25 ETH, while he is still censored",
      holds: (bridge, scene) => isPaidOnce(bridge) && atWork(scene) !== null,
    },
    {
      say: () =>
        "The censorship ends. The forced payment has used your nonce, so the censored copy cannot pay Bob again.",
      act: () => [{ type: "heal" }],
      expects: "No payment waits, and Bob was paid once",
      holds: (bridge, scene) =>
        isPaidOnce(bridge) &&
        atWork(scene) === null &&
        bridge.now.atMs - bridge.before.atMs >= READ_MS &&
        bridge.now.pending === 0 &&
        bridge.now.nonce === bridge.first.nonce + 1,
    },
  ),
};

const flee: Scenario = {
  id: "escape",
  title: "Kill and escape",
  sees: "The table stops, and you leave with a proof. This ends the chain for good.",
  needs: { seats: [1, 64], cast: 1 },
  obstacle(sight) {
    if (sight.cast.length < blocking(sight)) return `It needs ${blocking(sight)} validators in this page.`;
    if ((sightIn(sight.extra)?.deadlineSeconds ?? 0) > DEADLINE_SECONDS_MAX)
      return `It needs a deadline of at most ${DEADLINE_SECONDS_MAX} s.`;
    return obstacleOf(sightIn(sight.extra), ETHER);
  },
  steps: stepsOf(
    {
      say: () => "The portal's newest output records your balance on the L2.",
      act: funding,
      expects: "The portal's output has your present balance",
      holds: ({ now }) => now.escapable === now.l2Balance && now.secondsLeft === null,
    },
    {
      say: (scene) => `The page pauses ${countOf(blocking(scene), "validator")}. The table needs ${quorumOf(scene)}.`,
      act: (scene) => some(scene, blocking(scene)).map((seat) => ({ type: "inject", seat, fault: { type: "pause" } })),
      expects: "Too few validators are left for a quorum",
      holds: (_, scene) => atWork(scene) !== null,
    },
    {
      say: (scene) =>
        `You deposit 1 ETH. The table has ${readings(scene).now.deadlineSeconds} s to execute the deposit, but it makes no more blocks.`,
      act: () => ordered({ type: "deposit", wei: ETHER }),
      expects: "The deadline passes, and the deposit still waits",
      holds: ({ now, before }, scene) =>
        now.secondsLeft === 0 && now.deposits.executed === before.deposits.executed && finalSince(scene) === 0,
      plusMs: 1_000 * DEADLINE_SECONDS_MAX,
    },
    {
      say: () => "The deadline has passed, so any account can freeze the portal. You do.",
      act: () => ordered({ type: "freeze" }),
      expects: "The portal is frozen",
      holds: ({ now }) => now.isFrozen,
    },
    {
      say: () =>
        "This tab's own node proves your L2 balance against the last output. The portal pays it, without the table.",
      act: () => ordered({ type: "escape" }),
      expects: "Your L2 balance is paid, while the table is stopped",
      holds: (bridge, scene) => isPaidOut(bridge, bridge.before.l2Balance) && atWork(scene) !== null,
    },
    {
      say: () => "The L2 never executed your last deposit, so the portal returns it.",
      act: () => ordered({ type: "refund" }),
      expects: "The portal has returned the 1 ETH",
      holds: (bridge) => isPaidOut(bridge, ETHER) && bridge.now.refundable === 0n,
    },
  ),
};

export const BRIDGE_STORIES: readonly Scenario[] = [deposit, withdraw, force, flee];
