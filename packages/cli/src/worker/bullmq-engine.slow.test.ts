import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Job as SweepJob } from '@quorate/jobs/job'
import {
  collectorKey,
  keyPrefix,
  lockOptions,
  queueIdOf,
  queueName,
  queuesKey,
} from '@quorate/jobs/queue/queue-keys'
import { redisCluster } from '@quorate/jobs/testing/redis-cluster'
import { RedisServer, redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import type { Scenario } from '@quorate/simulator/experiments'
import { BullmqEngine } from '@quorate/simulator/sweep/bullmq/bullmq-engine'
import { batchFrom, jobName, tasksOf } from '@quorate/simulator/sweep/bullmq/sweep-queue'
import type { Engine } from '@quorate/simulator/sweep/engine'
import { ResultsFile } from '@quorate/simulator/sweep/results-file'
import { runSweep } from '@quorate/simulator/sweep/run-sweep'
import { SweepResults } from '@quorate/simulator/sweep/sweep-results'
import { ThreadsEngine } from '@quorate/simulator/sweep/threads-engine'
import { type Sweep, SweepPlan, type SweepReport, sweepRun } from '@quorate/simulator/sweep-rows'
import { type Job, Queue, UnrecoverableError, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { QueueConsumer } from './queue-consumer.ts'

const build = { id: '1.0.0', files: [] }
let server: RedisServer
let client: Redis
let folder: string
let files = 0
const stops: (() => Promise<void>)[] = []

let notices = ''
const notify = (sentence: string) => {
  notices += `${sentence}\n`
}

beforeAll(async () => {
  if (!redisFound) return
  folder = mkdtempSync(join(tmpdir(), 'quorate-engine-'))
  server = await RedisServer.begun()
  client = new Redis(server.url, { maxRetriesPerRequest: null })
  client.on('error', () => {})
})
afterAll(async () => {
  if (!redisFound) return
  await Promise.all(stops.map((stop) => stop()))
  client.disconnect()
  await server.stop()
  rmSync(folder, { recursive: true, force: true })
})

const newFile = () => join(folder, `results-${files++}`)
const sleep = (durationMs: number) => new Promise((next) => setTimeout(next, durationMs))
const never = new AbortController().signal

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(10)
}

function planOf(scenario: Scenario, seeds: string, vary: Sweep['vary'] = {}): SweepPlan {
  return new SweepPlan({ scenario, vary, seeds })
}

async function conducted(
  plan: SweepPlan,
  engine: Engine,
  path = newFile(),
  signal = never,
): Promise<SweepReport> {
  const file = new ResultsFile(path, plan, build.id)
  file.begin()
  const results = new SweepResults(plan, file)
  try {
    await runSweep(plan, results, engine, new SweepJob({ signal }))
  } finally {
    file.close()
  }
  return results.report()
}

/** The local sweeps share a thread, since its start takes longer than any of them. */
const localThread = new ThreadsEngine(1)
stops.push(() => localThread.close())

const alone = (plan: SweepPlan) =>
  conducted(plan, {
    workers: localThread.workers,
    perform: (...given) => localThread.perform(...given),
    close: async () => {},
  })

async function collected(plan: SweepPlan, path?: string, signal = never, url = server.url) {
  return conducted(
    plan,
    await BullmqEngine.connected(url, plan, build, { notify, signal }),
    path,
    signal,
  )
}

/** A worker for one sweep, which ends with the tests. */
async function serve({ hash }: SweepPlan, url = server.url): Promise<void> {
  const worker = await QueueConsumer.connected(url, build, 1, notify, hash)
  const stop = new AbortController()
  const served = worker.serve(stop.signal)
  served.catch(() => {})
  stops.push(async () => {
    stop.abort()
    await served
  })
}

const queueOf = ({ hash }: SweepPlan) => queueIdOf('sweep', hash, build.id)
const keysOf = (plan: SweepPlan) => client.keys(`${keyPrefix}*${queueOf(plan).hash}*`)

/** Counts the results in a file. */
function resultsIn(file: string): number {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').length - 2 : 0
}

describe.skipIf(!redisFound)(`the engine for workers${unlessRedis}`, () => {
  test.concurrent('matches the local report, shrinks failures, and leaves nothing on the server', async ({
    expect,
  }) => {
    const scenario = { protocol: 'paxos+ballots-shared', chaos: true }
    const plan = planOf(scenario, '8-12', { nodes: [3, 5] })
    await serve(plan)
    const [here, there] = await Promise.all([alone(plan), collected(plan)])
    expect(there).toEqual(here)
    expect(there.failures[0]?.shrunk).toBeDefined()
    await until(async () => (await keysOf(plan)).length === 0)
    expect(await client.hexists(queuesKey, queueOf(plan).hash)).toBe(0)
  })

  test.concurrent('recovers after the server restarts and loses its data', async ({ expect }) => {
    const other = await RedisServer.begun()
    stops.push(() => other.stop())
    const plan = planOf({ protocol: 'raft', for: '5s', clients: 2, thinkTime: '50ms' }, '101-180')
    const path = newFile()
    await serve(plan, other.url)
    const report = collected(plan, path, never, other.url)
    await until(() => resultsIn(path) >= 20)
    await other.stop()
    await other.start()
    expect((await report).runsHash).toBe((await alone(plan)).runsHash)
    expect(resultsIn(path)).toBe(80)
    expect(notices).toMatch(/does not answer: trying again\n(.|\n)*answers again\n/)
  })

  test.concurrent('is as well served by a cluster', async ({ expect }) => {
    const servers = await redisCluster()
    stops.push(async () => void (await Promise.all(servers.map((each) => each.stop()))))
    const scenario = { protocol: 'paxos', chaos: true }
    const plan = new SweepPlan({ scenario, vary: {}, seeds: '501-530', drawSettings: true })
    const { url } = servers[0] as RedisServer
    await serve(plan, url)
    const withPasswordInQuery = `redis://${new URL(url).host}?password=half`
    expect(await collected(plan, newFile(), never, withPasswordInQuery)).toEqual(await alone(plan))
  })

  test.concurrent('goes on when another server takes the place of one that takes no writes any more', async ({
    expect,
  }) => {
    // A replica leaves a file behind.
    const options = ['--dir', folder]
    const first = await RedisServer.begun(undefined, options)
    const second = await RedisServer.begun(undefined, options)
    const address = await addressOf(first)
    stops.push(async () => void (await Promise.all([first.stop(), second.stop()])))
    const plan = planOf({ protocol: 'raft', for: '5s', clients: 2, thinkTime: '50ms' }, '601-660')
    const path = newFile()
    await serve(plan, address.url)
    const report = collected(plan, path, never, address.url)
    await until(() => resultsIn(path) >= 10)
    address.leadTo(second)
    const old = new Redis(first.url)
    await old.replicaof('127.0.0.1', new URL(second.url).port)
    old.disconnect()
    expect((await report).runsHash).toBe((await alone(plan)).runsHash)
    expect(resultsIn(path)).toBe(60)
  })

  test.concurrent('retries the runs of crashed workers one by one, and reports the run that crashes them', async ({
    expect,
  }) => {
    const plan = planOf({ protocol: 'paxos' }, '11-16')
    const stop = new AbortController()
    const dying = dieOf(13, plan, stop.signal)
    const { crashed, doneRuns } = await collected(plan)
    stop.abort()
    expect(doneRuns).toBe(5)
    expect(crashed).toMatchObject([{ run: 2, replay: 'quorate run paxos --seed 13' }])
    expect(crashed[0]?.message).toContain('stalled')
    // It kills two workers in a job with other runs, and two more alone.
    expect(await dying).toBe(4)
  })

  test.concurrent('is not confused by what else is put into its queue', async ({ expect }) => {
    const plan = planOf({ protocol: 'paxos' }, '21-40')
    const queue = new Queue(queueName(queueOf(plan)), {
      connection: client,
      prefix: keyPrefix,
    })
    const scenario = { protocol: 'paxos', seed: 21 }
    const batch = { kind: 'run', runs: [0], scenario }
    await queue.add('run', batch, { jobId: 'named-otherwise' })
    await queue.add('run', { ...batch, scenario: { protocol: 7 } }, { jobId: 'bad' })
    await queue.add('run', { ...batch, runs: [9] }, { jobId: 'another-number' })
    await queue.add('run', 'no task', { jobId: 'none' })
    // The jobs must be active: a sweep removes waiting jobs before it begins.
    const other = new Worker(queue.name, null, { connection: client, prefix: keyPrefix })
    for (const token of ['1', '2', '3', '4']) {
      const job = (await other.getNextJob(token, { block: false })) as Job
      const forged = { kind: 'run', row: { ...sweepRun(0, scenario), decisions: 7 } }
      await job.moveToCompleted({ buildId: build.id, answer: [forged] }, token, false)
    }
    await serve(plan)
    expect(await collected(plan)).toEqual(await alone(plan))
    await other.close()
  })

  test.concurrent('uses no result of an earlier command if it starts over', async ({ expect }) => {
    const plan = planOf({ protocol: 'paxos' }, '41-45')
    const options = { connection: client, prefix: keyPrefix }
    const queue = new Queue(queueName(queueOf(plan)), options)
    const scenario = plan.scenarioOf(0)
    const batch = { kind: 'run', runs: [0], scenario } as const
    await queue.add('run', batch, { jobId: jobName(batch) })
    const earlier = new Worker(queue.name, null, options)
    const job = (await earlier.getNextJob('1', { block: false })) as Job
    const stale = { kind: 'run', row: { ...sweepRun(0, scenario), decisions: 7 } }
    await job.moveToCompleted({ buildId: build.id, answer: [stale] }, '1', false)
    await serve(plan)
    const engine = await BullmqEngine.connected(
      server.url,
      plan,
      build,
      { notify, signal: never },
      true,
    )
    expect(await conducted(plan, engine)).toEqual(await alone(plan))
    await earlier.close()
  })

  test.concurrent('serves one command at a time; an interrupted one has partial results, and the next resumes', async ({
    expect,
  }) => {
    const plan = planOf({ protocol: 'raft', for: '5s', clients: 2, thinkTime: '50ms' }, '201-260')
    const path = newFile()
    const interruption = new AbortController()
    const first = collected(plan, path, interruption.signal)
    await until(async () => (await keysOf(plan)).length > 0)
    await expect(collected(plan)).rejects.toThrow(
      /another quorate sweep is already running this sweep/,
    )
    await serve(plan)
    await until(() => resultsIn(path) >= 10)
    interruption.abort()
    const { doneRuns, complete } = await first
    expect(complete).toBe(false)
    expect(resultsIn(path)).toBe(doneRuns)
    expect(await client.hexists(queuesKey, queueOf(plan).hash)).toBe(0)
    expect((await collected(plan, path)).complete).toBe(true)
    expect(resultsIn(path)).toBe(60)
  })

  test.concurrent('yields to a command that has taken over the sweep', async ({ expect }) => {
    const plan = planOf({ protocol: 'paxos' }, '301-310')
    // The sweep may fail before the reply to SET arrives, so its failure is caught from the start.
    const failure = collected(plan).catch(String)
    await until(async () => (await client.exists(collectorKey(queueOf(plan).hash))) === 1)
    await client.set(collectorKey(queueOf(plan).hash), 'somebody else')
    expect(await failure).toMatch(/has taken over this sweep/)
    expect(await client.get(collectorKey(queueOf(plan).hash))).toBe('somebody else')
  })

  test.concurrent("cancels the workers' runs when the sweep ends", async ({ expect }) => {
    const plan = planOf({ protocol: 'raft', for: '3000s' }, '401')
    const interruption = new AbortController()
    const worker = await QueueConsumer.connected(server.url, build, 1, notify, plan.hash)
    const stop = new AbortController()
    const served = worker.serve(stop.signal)
    const sweep = collected(plan, newFile(), interruption.signal)
    await until(async () => (await client.keys(`*${queueOf(plan).hash}:active`)).length > 0)
    interruption.abort()
    expect((await sweep).doneRuns).toBe(0)
    await until(() => worker.queues === 0)
    // The worker deletes its keys after it has left the sweep.
    await until(async () => (await keysOf(plan)).length === 0)
    stop.abort()
    await served
    expect(worker.runs).toBe(0)
  })

  test.concurrent('skips the queue of the previous release', async ({ expect }) => {
    const hash = '0123456789abcdef'
    await client.hset(
      queuesKey,
      hash,
      JSON.stringify({ kind: 'sweep', work: hash, version: '0.8.0', files: [] }),
    )
    await client.set(collectorKey(hash), 'its command')
    const only = await QueueConsumer.connected(server.url, build, 1, notify, hash)
    await expect(only.serve(never)).rejects.toThrow(
      'sweep 0123456789abcdef needs quorate 0.8.0, and this worker is 1.0.0',
    )
    const any = await QueueConsumer.connected(server.url, build, 1, notify)
    const stop = new AbortController()
    const served = any.serve(stop.signal)
    await until(() => notices.includes(`Skipping sweep ${hash}`))
    stop.abort()
    await served
    await client.hdel(queuesKey, hash)
  })
})

/** A proxy that forwards to one server at first, and to another for later connections. */
async function addressOf(
  first: RedisServer,
): Promise<{ readonly url: string; leadTo(other: RedisServer): void }> {
  let port = Number(new URL(first.url).port)
  const listener = createServer((client) => {
    const behind = connect(port, '127.0.0.1')
    client.pipe(behind).pipe(client)
    client.on('error', () => behind.destroy())
    behind.on('error', () => client.destroy())
  }).listen(0, '127.0.0.1')
  await once(listener, 'listening')
  stops.push(async () => void listener.close())
  return {
    url: `redis://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    leadTo(other) {
      port = Number(new URL(other.url).port)
    },
  }
}

/**
 * Simulates a series of workers. Each takes three jobs, and crashes if one of them has this seed, so that
 * its locks in Redis expire. The others complete their jobs. Returns the number of crashes.
 */
async function dieOf(seed: number, plan: SweepPlan, signal: AbortSignal): Promise<number> {
  const queue = queueName(queueOf(plan))
  const options = { ...lockOptions, lockDuration: 60_000, stalledInterval: 20, autorun: false }
  const connected = { connection: client, prefix: keyPrefix }
  const worker = new Worker(queue, async () => {}, { ...connected, ...options })
  worker.on('error', () => {})
  await worker.startStalledCheckTimer()
  let deaths = 0
  for (let token = 0; !signal.aborted; token++) {
    const jobs: Job[] = []
    for (let i = 0; i < 3; i++) {
      const job = await worker.getNextJob(String(token), { block: false })
      if (job) jobs.push(job)
    }
    const dies = jobs.some((job) => !job.deferredFailure && seedsOf(job).includes(seed))
    if (dies) deaths++
    for (const job of jobs)
      if (job.deferredFailure || !dies) await finish(job, String(token))
      else await client.del(`${keyPrefix}:${queue}:${job.id}:lock`)
    await sleep(10)
  }
  await worker.close(true)
  return deaths
}

const seedsOf = (job: Job) => tasksOf(batchFrom(job.data)).map(({ scenario }) => scenario.seed)

async function finish(job: Job, token: string): Promise<void> {
  if (job.deferredFailure) {
    await job.moveToFailed(new UnrecoverableError(job.deferredFailure), token, false)
    return
  }
  const rows = tasksOf(batchFrom(job.data)).map(({ run, scenario }) => sweepRun(run, scenario))
  const results = rows.map((row) => ({ kind: 'run', row }))
  await job.moveToCompleted({ buildId: build.id, answer: results }, token, false)
}
