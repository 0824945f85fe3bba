import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { jobsClient } from '../jobs/client.ts'
import { type Job, leaseMs } from '../jobs/job.ts'
import { postJson } from '../post-json.ts'
import type { Scenario } from './scenario.ts'
import { writeInTwoParts } from './write-in-two-parts.ts'

const script = 'jobs/server.ts'
const job = { id: 1, title: 'Email Zoë', durationMs: 0 }

export const jobsScenarios: Record<MistakeOf<'jobs'>, Scenario> = {
  /** Kills the server while it is busy. Not every kill comes between the truncation and the write. */
  async overwrite(launch) {
    const server = await launch(script)
    const client = jobsClient(server.port)
    for (let round = 0; round < 30 && !server.crash(); round++) {
      const submits = Array.from({ length: 30 }, (_, index) =>
        client.submit({ ...job, id: 30 * round + index }),
      )
      await Promise.any(submits)
      await sleep(round % 5)
      await server.kill()
      await server.start()
    }
    return server.crash()
  },

  async 'concurrent-saves'(launch) {
    const server = await launch(script)
    const client = jobsClient(server.port)
    await Promise.allSettled(Array.from({ length: 10 }, (_, id) => client.submit({ ...job, id })))
    await sleep(500)
    return server.crash()
  },

  async 'lease-not-checked'(launch) {
    const { port } = await launch(script)
    const client = jobsClient(port)
    await client.submit(job)
    const expired = await postJson<Job>(port, 'claim', {})
    await sleep(leaseMs + 500)
    const ids = [await client.work()]
    if (await postJson<boolean>(port, 'complete', expired)) ids.push(expired.id)
    return ids.join() === '1' ? undefined : `the completed jobs are ${ids.join(' and ')}`
  },

  async 'timers-not-restored'(launch) {
    const server = await launch(script)
    const client = jobsClient(server.port)
    await client.submit(job)
    await postJson(server.port, 'claim', {})
    await server.kill()
    await server.start()
    await sleep(2 * leaseMs)
    return (await client.work()) === job.id ? undefined : 'the lease does not expire'
  },

  async 'split-utf8'(launch) {
    const { port } = await launch(script)
    const body = JSON.stringify(job)
    const head = `POST /submit HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${Buffer.byteLength(body)}`
    const request = Buffer.from(`${head}\r\n\r\n${body}`)
    await writeInTwoParts(port, request, request.indexOf('ë') + 1)
    const [listed] = await jobsClient(port).list()
    return listed?.title === job.title ? undefined : `the title is ${listed?.title}`
  },
}
