/** A durable job queue. A worker leases a job, and only the holder of the current lease can complete that job. */
import { randomUUID } from 'node:crypto'
import { hasMistake } from '../catalog.ts'
import { serveJson } from '../json-server.ts'
import { type Job, leaseMs } from './job.ts'
import { loadJobs, saveJobs } from './job-file.ts'

const jobs = loadJobs()

if (!hasMistake('timers-not-restored'))
  for (const job of jobs) if (job.state === 'leased') startLeaseTimer(job)

serveJson(Number(process.env.PORT), {
  async submit({ id, title, durationMs }: Job) {
    jobs.push({ id, title, durationMs, state: 'waiting' })
    await saveJobs(jobs)
  },

  async claim() {
    const job = jobs.find(({ state }) => state === 'waiting')
    if (job === undefined) return null
    job.state = 'leased'
    job.token = randomUUID()
    startLeaseTimer(job)
    // The lease may pass to another worker during the save.
    const claimed = { ...job }
    await saveJobs(jobs)
    return claimed
  },

  async complete({ id, token }: Job) {
    const job = jobs.find((one) => one.id === id)
    if (job === undefined) return false
    const holdsLease = job.state === 'leased' && job.token === token
    if (!holdsLease && !hasMistake('lease-not-checked')) return false
    job.state = 'done'
    await saveJobs(jobs)
    return true
  },

  list: () => jobs.map(({ id, title, state }) => ({ id, title, state })),
})

function startLeaseTimer(job: Job): void {
  setTimeout(() => {
    if (job.state === 'leased') job.state = 'waiting'
  }, leaseMs)
}
