import { type Job, jobOf, jobQueue, type Queue } from './job-queue.ts'

interface QueueInObject extends Omit<Queue, 'jobs'> {
  readonly jobs: Record<string, Job>
}

const queueInObject = {
  state: { first: 0, next: 0, jobs: {} } as QueueInObject,
  commands: {
    add(state: QueueInObject, job: Job): number {
      state.jobs[`job-${state.next}`] = job
      return state.next++
    },
    take(state: QueueInObject): Job | undefined {
      const key = `job-${state.first++}`
      const job = state.jobs[key]
      delete state.jobs[key]
      return job
    },
    fill(state: QueueInObject, jobs: number, payloadBytes: number): void {
      for (const end = state.next + jobs; state.next < end; state.next += 1)
        state.jobs[`job-${state.next}`] = jobOf(state.next, payloadBytes, 0)
    },
  },
}

const secondVersion = { ...jobQueue, version: 2, previous: jobQueue }

/** Variants of the job queue. All have the same commands. */
export const machines = {
  map: jobQueue,
  object: queueInObject,
  'new-field': {
    ...secondVersion,
    state: { ...jobQueue.state, note: '' },
    migrate: (state: Queue) => ({ ...state, note: '' }),
  },
  'new-records': {
    ...secondVersion,
    migrate: (state: Queue) => ({
      ...state,
      jobs: new Map(Array.from(state.jobs, ([id, job]) => [id, { ...job, priority: 0 }])),
    }),
  },
}

export type MachineName = keyof typeof machines
