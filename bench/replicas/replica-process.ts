/**
 * One replica of the job queue. It also runs on earlier commits.
 * Usage: replica-process.ts [--machine=NAME] MEMBERS SELF DIRECTORY
 */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { createReplica } from '@quorate/cluster'
import { ClusterNode } from '../../packages/cluster/src/node/cluster-node.ts'
import { BlockMonitor } from './block-monitor.ts'
import { jobOf, type jobQueue } from './job-queue.ts'
import { type MachineName, machines } from './machines.ts'
import type { Answers, PacedCalls, Request } from './requests.ts'
import { StoreProbe } from './store-probe.ts'

const { values, positionals } = parseArgs({
  options: { machine: { type: 'string', default: 'map' } },
  allowPositionals: true,
})
const [members = '', self, directory = ''] = positionals

// A replica of release 0.4 has no `status()`, so the leader and the term come from its node.
let node!: ClusterNode
const startNode = ClusterNode.start.bind(ClusterNode)
ClusterNode.start = async (...given) => (node = await startNode(...given))

const replica = await createReplica({
  machine: machines[values.machine as MachineName] as typeof jobQueue,
  members: members.split(','),
  self: Number(self),
  directory,
  // Commands wait while a large state is hashed or saved. That is measured, and must not end the run.
  timeoutMs: 120_000,
})
/** Started on request, since their timers cost processor time. */
let delays: ReturnType<typeof monitorEventLoopDelay> | undefined
let blocks: BlockMonitor | undefined
let probe: StoreProbe | undefined

for await (const line of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(await answer(JSON.parse(line)))}\n`)
await replica.close()

async function answer(request: Request): Promise<Answers[Request['kind']]> {
  if (request.kind === 'status') return status()
  if (request.kind === 'load') return await load(request)
  if (request.kind === 'paced') return await paced(request)
  if (request.kind === 'delay') return maxDelay()
  if (request.kind === 'probe') {
    probe ??= new StoreProbe(replica, `probe ${self}`, () => replica.run.fill(0, 0))
    return probe.take()
  }
  await (request.kind === 'fill'
    ? replica.run.fill(request.jobs, request.payloadBytes)
    : replica.ready())
  return {}
}

function status(): Answers['status'] {
  const { isLeader, term } = node.host.status
  const names = readdirSync(directory).filter((name) => /^snapshot-\d+$/.test(name))
  const latest = names.sort().at(-1)
  if (latest === undefined) return { isLeader, term, snapshots: 0 }
  const snapshotBytes = statSync(join(directory, latest), { throwIfNoEntry: false })?.size ?? 0
  return { isLeader, term, snapshots: Number(latest.split('-')[1]), snapshotBytes }
}

function addOrTake(i: number, payloadBytes: number): Promise<unknown> {
  return i % 2 === 0 ? replica.run.add(jobOf(i, payloadBytes, Date.now())) : replica.run.take()
}

async function load(request: Extract<Request, { kind: 'load' }>): Promise<Answers['load']> {
  const { callers, commands, payloadBytes } = request
  const latenciesMs = new Float64Array(commands)
  let next = 0
  const caller = async () => {
    for (let i = next++; i < commands; i = next++) {
      const calledMs = performance.now()
      await addOrTake(i, payloadBytes)
      latenciesMs[i] = performance.now() - calledMs
    }
  }
  const startMs = performance.now()
  await Promise.all(Array.from({ length: callers }, caller))
  const elapsedMs = performance.now() - startMs
  latenciesMs.sort()
  const quantile = (share: number) => latenciesMs[Math.floor(share * commands)] as number
  return {
    elapsedMs,
    medianMs: quantile(0.5),
    p99Ms: quantile(0.99),
    maxMs: latenciesMs.at(-1) as number,
  }
}

async function paced(request: Extract<Request, { kind: 'paced' }>): Promise<Answers['paced']> {
  const { durationMs, readsPerSecond, commandsPerSecond, payloadBytes } = request
  const readOne = () => replica.read(({ jobs, next }) => jobs.get(next - 1)?.attempts)
  const [reads, commands] = await Promise.all([
    callAtRate(readsPerSecond, durationMs, readOne),
    callAtRate(commandsPerSecond, durationMs, (i) => addOrTake(i, payloadBytes)),
  ])
  return { reads, commands }
}

async function callAtRate(
  perSecond: number,
  durationMs: number,
  call: (i: number) => Promise<unknown>,
): Promise<PacedCalls> {
  const latenciesMs: number[] = []
  let errors = 0
  const startMs = performance.now()
  for (let i = 0; perSecond > 0 && performance.now() < startMs + durationMs; i += 1) {
    const calledMs = performance.now()
    await call(i).then(
      () => latenciesMs.push(performance.now() - calledMs),
      () => (errors += 1),
    )
    await sleep(Math.max(0, calledMs + 1000 / perSecond - performance.now()))
  }
  return { latenciesMs, errors, elapsedMs: performance.now() - startMs }
}

function maxDelay(): Answers['delay'] {
  delays ??= monitorEventLoopDelay()
  delays.enable()
  const maxMs = delays.max / 1e6
  delays.reset()
  blocks ??= new BlockMonitor()
  return { maxMs, blockMs: blocks.takeMaxMs() }
}
