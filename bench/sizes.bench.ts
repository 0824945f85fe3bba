/**
 * How cost grows with size: each job runs at one size and at ten times that size. Measured are
 * processor time and the memory in use at the end; both should be about ten times as much. `npm run
 * bench -- sizes` runs all jobs. With JOBS=raft,trace it runs only those whose names contain one of
 * these words.
 */

import { guessedObject } from '@quorate/histories/readers/object-functions'
import { guessedFormat } from '@quorate/histories/readers/read-history'
import { Exploration } from '@quorate/model-checker'
import { referenceModels } from '@quorate/model-checker/models/reference-models'
import { formatInteger } from '@quorate/primitives/quantity'
import { maxOf, minOf } from '@quorate/protocol-api'
import { causalOrderOf } from '@quorate/simulator/causality'
import {
  decodeTraceFile,
  Experiment,
  encodeTraceFile,
  planOf,
  type Scenario,
} from '@quorate/simulator/experiments'
import { type RunRow, SweepPlan, sweepReport, sweepRun } from '@quorate/simulator/sweep-rows'
import { checkLinearizability, objectHistory, readHistory } from 'quorate/checkers'
import { Random } from '../packages/primitives/src/random.ts'
import { sized } from './size.ts'

interface Job {
  readonly name: string
  readonly size: number
  /** Makes the input of the job. Its cost is not counted. */
  readonly prepare?: (size: number) => unknown
  /** @returns the data whose memory is measured */
  readonly run: (size: number, prepared: unknown) => unknown
}

const rounds = sized(2, 1)
const timesLarger = sized(10, 1)
const fewBytes = 500_000

/** A run to its end, with its report. It must hold: otherwise it ended early, and its cost says nothing. */
function run(scenario: Scenario): unknown {
  const experiment = new Experiment(planOf(scenario)).complete()
  const { verdict, because } = experiment.report(0)
  if (verdict !== 'held') throw new Error(`${scenario.protocol}: ${verdict}, ${because}`)
  return experiment
}

const raft: Scenario = { protocol: 'raft', network: 'lan', for: '5s', thinkTime: '20ms' }

/** Short faults, one after the other. The run has the same length whatever their number. */
function faults(count: number): string[] {
  const everyMicros = Math.floor(4_000_000 / count)
  return Array.from(
    { length: count },
    (_, i) => `delay:1ms@${500_000 + i * everyMicros}us+${everyMicros}us`,
  )
}

/** A network whose table of latencies has about this many entries, one for each pair of regions. */
function network(pairs: number): { readonly [key: string]: unknown } {
  const regions = Math.round(Math.sqrt(pairs))
  const names = Array.from({ length: regions }, (_, region) => `region ${region}`)
  return {
    regions: names,
    roundTripMs: names.map((_, i) => names.map((__, j) => 1 + ((i + j) % 9))),
  }
}

/** The text of a history of five clients of one correct register. */
function history(operations: number): string {
  const random = new Random(1)
  const lines: string[] = []
  let value = 0
  for (let time = 0; time < operations; time++) {
    const process = time % 5
    const writes = random.below(2) === 0
    if (writes) value = time
    const f = writes ? 'write' : 'read'
    lines.push(JSON.stringify({ process, type: 'invoke', f, value: writes ? value : null }))
    lines.push(JSON.stringify({ process, type: 'ok', f, value }))
  }
  return lines.join('\n')
}

/** A recorded run of about this many events. */
function trace(events: number): Uint8Array {
  const scenario: Scenario = { protocol: 'raft', network: 'lan', clients: 3, for: '600s' }
  const experiment = new Experiment(planOf(scenario), { recordTrace: true })
  experiment.advance(events)
  return encodeTraceFile(scenario, experiment.world.trace, false)
}

/** The causal past of the last event, so that the whole trace is replayed. */
function past(file: Uint8Array): unknown {
  const { scenario, events } = decodeTraceFile(file)
  const experiment = new Experiment(planOf(scenario), { recordTrace: true, recordCauses: true })
  experiment.advance(events)
  const order = causalOrderOf(experiment.world)
  return [experiment, order, order.past(events - 1)]
}

function sweep(runs: number): unknown {
  const plan = new SweepPlan({
    scenario: { protocol: 'paxos', chaos: true },
    vary: {},
    seeds: `1-${runs}`,
  })
  const rows: RunRow[] = Array.from({ length: runs }, (_, i) =>
    sweepRun(i, { protocol: 'paxos', chaos: true, seed: i + 1 }),
  )
  return [rows, sweepReport(plan, rows, new Map(), [])]
}

function explored(states: number): unknown {
  const model = referenceModels.find(({ name }) => name === 'paxos-register')
  if (!model) throw new Error('the model is gone')
  const exploration = new Exploration(model.options({ clients: 3 }))
  while (exploration.result().uniqueStates < states && !exploration.advance(states / 10));
  return exploration
}

const jobs: readonly Job[] = [
  { name: 'clients of a run', size: 40, run: (clients) => run({ ...raft, clients }) },
  { name: 'seconds of a run', size: 5, run: (seconds) => run({ ...raft, for: `${seconds}s` }) },
  {
    name: 'nodes of Raft',
    size: 20,
    run: (nodes) => run({ ...raft, nodes, until: 20, for: '60s' }),
  },
  {
    name: 'nodes of Nakamoto',
    size: 200,
    run: (nodes) => run({ protocol: 'nakamoto', network: 'bitcoin', nodes, until: 10 }),
  },
  {
    name: 'events of a trace, and their past',
    size: 50_000,
    prepare: trace,
    run: (_, file) => past(file as Uint8Array),
  },
  {
    name: 'faults of a scenario',
    size: 500,
    run: (count) => run({ ...raft, faults: faults(count) }),
  },
  {
    name: 'pairs of regions of a network',
    size: 2_500,
    prepare: network,
    run: (_, made) => run({ ...raft, network: made as { [key: string]: unknown } }),
  },
  {
    name: 'operations of a history',
    size: 10_000,
    prepare: history,
    run: (_, text) => {
      const recorded = readHistory(text as string, guessedFormat(text as string))
      const { history, model } = objectHistory(guessedObject(recorded), recorded)
      return [history, checkLinearizability(history, model)]
    },
  },
  { name: 'runs of a sweep', size: 100, run: sweep },
  { name: 'states explored', size: 20_000, run: explored },
]

interface Cost {
  readonly seconds: number
  readonly bytes: number
}

function occupiedBytes(): number {
  // Objects that the first collection finalizes may keep others alive, so collect twice.
  globalThis.gc?.()
  globalThis.gc?.()
  const { arrayBuffers, heapUsed } = process.memoryUsage()
  return arrayBuffers + heapUsed
}

function costOf({ prepare, run }: Job, size: number): Cost {
  const prepared = prepare?.(size)
  const before = occupiedBytes()
  const started = process.cpuUsage()
  const held = run(size, prepared)
  const { user, system } = process.cpuUsage(started)
  const bytes = occupiedBytes() - before
  // Using `held` here keeps it alive until its memory has been measured.
  if (held === undefined) throw new Error('the job holds nothing')
  return { seconds: (user + system) / 1_000_000, bytes }
}

function measure(job: Job): void {
  const { name } = job
  // A run of Raft needs a few seconds and nodes to hold.
  const size = sized(job.size, Math.max(5, job.size / 10))
  // The first run lets the compiler warm up.
  costOf(job, size)
  const goes = Array.from({ length: rounds }, () => [
    costOf(job, size),
    costOf(job, size * timesLarger),
  ])
  const [small, large] = [0, 1].map((which) => ({
    seconds: minOf(goes.map((go) => (go[which] as Cost).seconds)),
    bytes: maxOf(goes.map((go) => (go[which] as Cost).bytes)),
  })) as [Cost, Cost]
  const times = (factor: number) => `×${factor.toFixed(1)}`.padStart(6)
  const time = times(large.seconds / small.seconds)
  // A small amount cannot be told from the memory of the engine itself.
  const memory = small.bytes < fewBytes ? 'little' : times(large.bytes / small.bytes)
  const sizes = `${formatInteger(size)} and ${formatInteger(size * timesLarger)}`
  const spent = `${small.seconds.toFixed(2)} and ${large.seconds.toFixed(2)} s`
  const held = `${(small.bytes / 1e6).toFixed(1)} and ${(large.bytes / 1e6).toFixed(1)} MB`
  process.stdout.write(
    `${name.padEnd(34)} time ${time}  memory ${memory}   ${sizes}: ${spent}, ${held}\n`,
  )
}

const wanted = process.env.JOBS?.split(',') ?? ['']
for (const job of jobs) if (wanted.some((part) => job.name.includes(part))) measure(job)
