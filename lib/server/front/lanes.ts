/**
 * A fair queue. It limits the number of concurrent jobs, in total and per lane. Lanes are served round-robin, and jobs
 * within a lane in FIFO order. With one lane per address, a client that sends many requests delays only itself.
 */
export interface LaneBounds {
  /** Jobs running at once. */
  readonly atOnce: number;
  /** Jobs of one lane running at once. */
  readonly perLaneAtOnce: number;
  /** Jobs waiting in one lane. */
  readonly perLaneMax: number;
  /** Jobs waiting in all lanes together. */
  readonly waitingMax: number;
}

/** Must call `done` when the next job may start; repeated calls are ignored. */
export type Job = (done: () => void) => void;

export interface Lanes {
  /** Returns false if the queue is full; the job is dropped then. */
  enter(lane: string, job: Job): boolean;
}

export function createLanes({ atOnce, perLaneAtOnce, perLaneMax, waitingMax }: LaneBounds): Lanes {
  /** Waiting jobs per lane. The map's order is the order in which lanes are served. */
  const lanes = new Map<string, Job[]>();
  /** Jobs running, per lane. */
  const busy = new Map<string, number>();
  let waiting = 0;
  let working = 0;

  const isFree = (lane: string): boolean => working < atOnce && (busy.get(lane) ?? 0) < perLaneAtOnce;

  function moveToBack(lane: string): void {
    const jobs = lanes.get(lane) ?? [];
    lanes.delete(lane);
    if (jobs.length > 0) lanes.set(lane, jobs);
  }

  function next(): void {
    for (const [lane, jobs] of lanes) {
      if (working >= atOnce) return;
      if (!isFree(lane)) continue;
      const job = jobs.shift();
      moveToBack(lane);
      if (job === undefined) continue;
      waiting--;
      start(lane, job);
    }
  }

  function start(lane: string, job: Job): void {
    let isDone = false;
    working++;
    busy.set(lane, (busy.get(lane) ?? 0) + 1);
    job(() => {
      if (isDone) return;
      isDone = true;
      working--;
      const left = (busy.get(lane) ?? 1) - 1;
      if (left === 0) busy.delete(lane);
      else busy.set(lane, left);
      // Otherwise a lane that has arrived during this job would wait for this lane's next job too.
      moveToBack(lane);
      next();
    });
  }

  return {
    enter(lane, job) {
      // Waiting jobs of this lane go first. Waiting jobs of other lanes are blocked by their own lane's limit.
      if (isFree(lane) && !lanes.has(lane)) {
        start(lane, job);
        return true;
      }
      const jobs = lanes.get(lane) ?? [];
      if (waiting >= waitingMax || jobs.length >= perLaneMax) return false;
      jobs.push(job);
      lanes.set(lane, jobs);
      waiting++;
      return true;
    },
  };
}
