/**
 * Group commit: the writes that arrive during one database transaction are committed together in the next. A durable
 * commit takes milliseconds whatever its size, so under load many writes cost only one commit. Writes keep their order,
 * and each gets its own result.
 */
import { assert } from "@/lib/base/assert";
import { err, ok, type Result } from "@/lib/base/result";
import { StorageError } from "./store";

/** Maximum number of queued writes. Every caller awaits its write before the next, so a longer queue is a bug. */
const WAITING_MAX = 4_096;
/**
 * Maximum number of writes in one database transaction: enough for any burst, and few enough that the first write does
 * not wait long for the others.
 */
const GROUP_MAX = 256;

export type JobResult<T> = Result<T, StorageError>;

export interface GroupCommit<Job, T> {
  /**
   * Queues a job, and resolves to the job's result once its database transaction has committed. Rejects with the job's
   * error, or with the StorageError `lost` after `close`.
   */
  submit(job: Job): Promise<T>;
  close(): void;
}

/**
 * Creates a queue that commits its jobs (writes) in groups, one group at a time.
 * @param commit runs a group of jobs in one database transaction, and returns a result for each job. It rejects if the
 *   whole database transaction fails.
 */
export function createGroupCommit<Job, T>(
  commit: (jobs: readonly Job[]) => Promise<readonly JobResult<T>[]>,
): GroupCommit<Job, T> {
  const waiting: Waiting<Job, T>[] = [];
  let running = false;
  let closed = false;

  async function run(): Promise<void> {
    running = true;
    // Yield once before the first commit, so that all writes of the current event-loop turn share one transaction.
    await undefined;
    while (waiting.length > 0) await settle(waiting.splice(0, GROUP_MAX));
    running = false;
  }

  async function settle(group: readonly Waiting<Job, T>[]): Promise<void> {
    const responses = await attempt(group.map(({ job }) => job));
    for (const [i, { resolve, reject }] of group.entries()) {
      const response = responses[i] as JobResult<T> | { readonly ok: false; readonly error: unknown };
      if (response.ok) resolve(response.value);
      else reject(response.error);
    }
  }

  async function attempt(jobs: readonly Job[]): Promise<readonly (JobResult<T> | Failure)[]> {
    if (closed) return jobs.map(() => err(CLOSED));
    try {
      return await commit(jobs);
    } catch (error) {
      // On a full disk, retry each job alone, so that a vote does not fail just because its group has a large write.
      if (jobs.length > 1 && error instanceof StorageError && error.code === "quota") return oneByOne(jobs);
      return jobs.map(() => ({ ok: false, error }));
    }
  }

  async function oneByOne(jobs: readonly Job[]): Promise<readonly (JobResult<T> | Failure)[]> {
    const responses: (JobResult<T> | Failure)[] = [];
    for (const job of jobs) responses.push(...(await attempt([job])));
    return responses;
  }

  return {
    submit(job) {
      assert(waiting.length < WAITING_MAX, "writers wait for their writes");
      return new Promise((resolve, reject) => {
        waiting.push({ job, resolve, reject });
        if (!running) void run();
      });
    },
    close() {
      closed = true;
    },
  };
}

/**
 * Runs `act` on each job, and returns one result per job. If `act` throws a StorageError, only that job fails. Any
 * other error is rethrown, and so fails the whole group.
 */
export function settleEach<Job, T>(jobs: readonly Job[], act: (job: Job) => T): JobResult<T>[] {
  return jobs.map((job) => {
    try {
      return ok(act(job));
    } catch (error) {
      if (error instanceof StorageError) return err(error);
      throw error;
    }
  });
}

interface Waiting<Job, T> {
  readonly job: Job;
  readonly resolve: (value: T) => void;
  readonly reject: (error: unknown) => void;
}

interface Failure {
  readonly ok: false;
  readonly error: unknown;
}

const CLOSED = new StorageError("lost", "the store was closed");
