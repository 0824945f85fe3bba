// Version 2 sets a job aside once it has missed three deadlines, and has a command that tries such jobs again.

import { currentCommand } from 'quorate/cluster'
import { type Job, machine as previous, type Queue as Queue1 } from './queue-1.ts'

export interface Queue extends Queue1 {
  /** By id: how many deadlines a job has missed. */
  misses: Map<number, number>
  failed: Job[]
}

const maxMisses = 3
const migrate = (old: Queue1): Queue => ({ ...old, misses: new Map(), failed: [] })

export const machine = {
  version: 2,
  previous,
  migrate,
  state: migrate(previous.state),
  untilSwitch: { finish: 'same arguments', requeue: 'same arguments' },
  commands: {
    ...previous.commands,

    finish(queue: Queue, id: number) {
      previous.commands.finish(queue, id)
      queue.misses.delete(id)
    },

    requeue(queue: Queue) {
      for (const [id, { job, deadlineMs }] of queue.running) {
        if (deadlineMs > currentCommand().timeMs) continue
        const misses = (queue.misses.get(id) ?? 0) + 1
        queue.running.delete(id)
        queue.misses.set(id, misses)
        if (misses < maxMisses) queue.waiting.set(id, job)
        else queue.failed.push(job)
      }
    },

    retry(queue: Queue) {
      const jobs = queue.failed.splice(0)
      for (const job of jobs) {
        queue.misses.delete(job.id)
        queue.waiting.set(job.id, job)
      }
      return jobs.length
    },
  },
}
