/** Planted bugs in the admission queue (P19), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inQueue = (name: string, find: string, replace: string): Mutant => ({
  name: `admission: ${name}`,
  edits: [edit("lib/validator/machine/mempool/admission", find, replace)],
});

export const ADMISSION_MUTANTS: readonly Mutant[] = [
  inQueue("a request overtakes its client's earlier ones", "queue.push(request)", "queue.unshift(request)"),
  inQueue(
    "a client keeps its turn and starves the others",
    "    if (queue.length > 0) turns.set(client, queue);\n",
    `    const others = [...turns];
    turns.clear();
    if (queue.length > 0) turns.set(client, queue);
    for (const [other, waiting] of others) turns.set(other, waiting);
`,
  ),
  {
    name: "admission: a final block does not wake the queue",
    edits: [
      edit(
        "lib/validator/machine/validator",
        "  admitWaiting(context);",
        "  if (node.core.tip.height === handled.height) admitWaiting(context);",
      ),
    ],
  },
  {
    name: "admission: the junk of observers leaves a node no share of the mempool",
    edits: [
      edit(
        "lib/validator/machine/mempool/transactions",
        "Math.max(most - poolSize(pool), most / table.n - own)",
        "most - poolSize(pool)",
      ),
    ],
  },
  {
    name: "admission: a node refuses a transaction that it has accepted",
    edits: [
      edit(
        "lib/validator/machine/mempool/transactions",
        "return isOwn(pool, id) ||",
        "return isOwn(pool, id) ? SHARE_USED :",
      ),
    ],
  },
];
