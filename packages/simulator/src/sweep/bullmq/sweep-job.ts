import { type Job, UnrecoverableError } from 'bullmq'
import { ScenarioError } from '../../experiments/index.ts'
import type { Task } from '../task.ts'
import { batchFrom, jobName, tasksOf } from './sweep-queue.ts'

/** The tasks of a job that a worker has taken. Data from Redis is checked like data from a file. */
export function tasksIn({ id, data }: Job): Task[] {
  try {
    const batch = batchFrom(data)
    if (jobName(batch) === id) return tasksOf(batch)
    throw new UnrecoverableError('the name of the job does not match its runs')
  } catch (error) {
    if (error instanceof ScenarioError) throw new UnrecoverableError(error.message)
    throw error
  }
}
