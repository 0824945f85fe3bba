// Version 1 of the queue. A worker takes a job until a deadline. If it has not finished by then, the job waits again.

import { currentCommand } from 'quorate/cluster'

export interface Job {
  readonly id: number
  readonly payload: string
}

export interface Queue {
  nextId: number
  /** By id. A Map keeps the order of arrival. */
  waiting: Map<number, Job>
  running: Map<number, { job: Job; deadlineMs: number }>
  done: number
}

const state: Queue = { nextId: 1, waiting: new Map(), running: new Map(), done: 0 }

export const machine = {
  state,
  commands: {
    add(queue: Queue, payload: string) {
      const id = queue.nextId++
      queue.waiting.set(id, { id, payload })
      return id
    },

    take(queue: Queue, timeoutMs: number) {
      const [job] = queue.waiting.values()
      if (job === undefined) return undefined
      queue.waiting.delete(job.id)
      // Date.now() would differ between replicas.
      queue.running.set(job.id, { job, deadlineMs: currentCommand().timeMs + timeoutMs })
      return job
    },

    finish(queue: Queue, id: number) {
      if (!queue.running.delete(id)) throw new Error(`job ${id} is not running`)
      queue.done += 1
    },

    requeue(queue: Queue) {
      for (const [id, { job, deadlineMs }] of queue.running) {
        if (deadlineMs > currentCommand().timeMs) continue
        queue.running.delete(id)
        queue.waiting.set(id, job)
      }
    },
  },
}
