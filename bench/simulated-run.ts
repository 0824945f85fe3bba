/**
 * Times one simulated run. Rates are given per second of processor time as well as of wall time, since
 * machines are shared. The first run warms up the compiler, and is not counted.
 */

import { formatInteger } from '@quorate/primitives/quantity'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { sized } from './size.ts'

export interface Run {
  readonly events: number
  readonly decisions: number
  readonly processorSeconds: number
  readonly wallSeconds: number
  readonly traceHash: string
}

const counted = sized(3, 1)

/**
 * Does not force a garbage collection between runs. If no object of a run is left, V8 also drops what
 * it has learned about their shapes, and the next run is a third slower than in normal use.
 */
function run(scenario: Scenario, recordTrace: boolean): Run {
  const experiment = new Experiment(planOf(scenario), { recordTrace })
  const processorBefore = process.cpuUsage()
  const wallBefore = performance.now()
  experiment.complete()
  const wallSeconds = (performance.now() - wallBefore) / 1000
  const { user, system } = process.cpuUsage(processorBefore)
  const report = experiment.report(wallSeconds)
  if (report.verdict !== 'held')
    throw new Error(`${scenario.protocol}: ${report.verdict}, ${report.because}`)
  return {
    events: report.metrics.events,
    decisions: report.metrics.decisions,
    processorSeconds: (user + system) / 1_000_000,
    wallSeconds,
    traceHash: report.traceHash,
  }
}

/** The heap that a run occupies at its end. */
export function heapBytesOf(scenario: Scenario): number {
  globalThis.gc?.()
  const heapBefore = process.memoryUsage().heapUsed
  const experiment = new Experiment(planOf(scenario))
  experiment.complete()
  globalThis.gc?.()
  const heapBytes = process.memoryUsage().heapUsed - heapBefore
  if (experiment.report(0).verdict !== 'held') throw new Error(`${scenario.protocol} did not hold`)
  return heapBytes
}

/** The fastest of a few runs. All of them must have the same trace hash. */
export function measure(scenario: Scenario, recordTrace: boolean): Run {
  const warm = run(scenario, recordTrace)
  const runs = Array.from({ length: counted }, () => run(scenario, recordTrace))
  for (const { traceHash } of runs) {
    if (traceHash !== warm.traceHash) throw new Error(`${scenario.protocol}: two runs differ`)
  }
  return runs.reduce((best, next) => (next.processorSeconds < best.processorSeconds ? next : best))
}

export function show(what: string, result: Run): void {
  const million = (perSecond: number) => `${(perSecond / 1_000_000).toFixed(2)} M`
  const processor = million(result.events / result.processorSeconds)
  const wall = million(result.events / result.wallSeconds)
  process.stdout.write(
    `${what.padEnd(34)} ${processor} events per CPU second, ${wall} per second; ${formatInteger(result.events)} events, hash ${result.traceHash}\n`,
  )
}
