export interface Job {
  readonly queue: string
  readonly payload: string
  readonly attempts: number
  readonly createdMs: number
}

export interface Queue {
  first: number
  next: number
  readonly jobs: Map<number, Job>
}

export function jobOf(number: number, payloadBytes: number, createdMs: number): Job {
  const payload = String(number).padStart(payloadBytes, '0')
  return { queue: 'mail', payload, attempts: 0, createdMs }
}

/** `peers/go/hashicorp-raft/queue.go` is the same machine in Go. */
export const jobQueue = {
  state: { first: 0, next: 0, jobs: new Map() } as Queue,
  commands: {
    add(state: Queue, job: Job): number {
      state.jobs.set(state.next, job)
      return state.next++
    },
    take(state: Queue): Job | undefined {
      const job = state.jobs.get(state.first)
      state.jobs.delete(state.first++)
      return job
    },
    fill(state: Queue, jobs: number, payloadBytes: number): void {
      for (const end = state.next + jobs; state.next < end; state.next += 1)
        state.jobs.set(state.next, jobOf(state.next, payloadBytes, 0))
    },
  },
}
