import { setTimeout as sleep } from 'node:timers/promises'
import { postJson } from '../post-json.ts'
import type { Job } from './job.ts'

export type ListedJob = Pick<Job, 'id' | 'title' | 'state'>

export function jobsClient(port: number) {
  /** Does one job. Returns the job's id, or null if no job was waiting or the lease was lost. */
  async function work(): Promise<number | null> {
    const job = await postJson<Job | null>(port, 'claim', {})
    if (job === null) return null
    await sleep(job.durationMs)
    const isAccepted = await postJson<boolean>(port, 'complete', { id: job.id, token: job.token })
    return isAccepted ? job.id : null
  }
  return {
    submit: ({ id, title, durationMs }: Pick<Job, 'id' | 'title' | 'durationMs'>) =>
      postJson<null>(port, 'submit', { id, title, durationMs }),
    work,
    /** Works until no job is waiting, and returns the ids of the jobs that it completed. */
    async drain() {
      const ids: number[] = []
      for (let id = await work(); id !== null; id = await work()) ids.push(id)
      return ids
    },
    list: () => postJson<ListedJob[]>(port, 'list', {}),
  }
}
