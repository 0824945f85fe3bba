/**
 * Checks the simulator against reality: runs protocols as real processes behind proxies, and prints their
 * latency and throughput beside what `quorate compare` predicts. docs/evidence.md has the results.
 */
import { availableParallelism, loadavg } from 'node:os'
import { variantNamed } from '@quorate/protocols'
import {
  calibrateLatency,
  calibrateMix,
  calibrateRegionLoss,
  calibrateThroughput,
} from './calibration/calibrate.ts'
import { deployments } from './calibration/deployment.ts'
import { parseFlags, rotationFactor, usage } from './calibration/flags.ts'
import { measureFsyncMicros } from './calibration/fsync-time.ts'
import {
  predictLatency,
  predictMix,
  predictRegionLoss,
  predictThroughput,
} from './calibration/prediction.ts'
import {
  type ProtocolResult,
  printReport,
  type ReadExperiment,
  type Report,
} from './calibration/report.ts'
import { print } from './service/table.ts'

const flags = parseFlags()

async function calibrate(protocol: string, fsyncMicros: number): Promise<ProtocolResult> {
  const progress = (step: string) => process.stderr.write(`${protocol}: ${step}\n`)
  const durationMs = 1_000 * flags.seconds
  progress('predicting the latency')
  const light = predictLatency(protocol, deployments.latency, fsyncMicros)
  progress(`measuring the latency at ${light.requestsPerSecond.toFixed(1)} writes per second`)
  const factor = light.cluster.hasStableLeader ? 1 : rotationFactor
  const latency = await calibrateLatency(light, factor * durationMs)
  progress('predicting the throughput')
  const peak = predictThroughput(protocol, deployments.throughput, fsyncMicros, flags.clients)
  progress(`measuring the throughput with ${peak.clients} clients`)
  const throughput = await calibrateThroughput(peak, durationMs)
  const result = { protocol, title: variantNamed(protocol).protocol.title, latency, throughput }
  if (protocol !== 'raft') return result
  progress("predicting the latency without the leader's region")
  const loss = predictRegionLoss(protocol, deployments.regionLoss, fsyncMicros)
  progress(`measuring the latency without ${loss.lostRegion}`)
  return { ...result, regionLoss: await calibrateRegionLoss(loss, durationMs) }
}

async function calibrateReads(experiment: ReadExperiment, fsyncMicros: number) {
  process.stderr.write(`${experiment}: predicting and measuring the latency\n`)
  const predicted = predictMix(deployments[experiment], fsyncMicros)
  return { experiment, ...(await calibrateMix(predicted, 1_000 * flags.seconds)) }
}

/** Runs the measurements in turn. They take minutes, so the others are still reported if one fails. */
async function resultsOf<Name extends string, Result>(
  names: readonly Name[],
  measure: (name: Name) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  for (const name of names) {
    try {
      results.push(await measure(name))
    } catch (error) {
      process.stderr.write(`bench: ${name} failed: ${(error as Error).message}\n`)
      process.exitCode = 1
    }
  }
  return results
}

async function calibrateAll(): Promise<Report> {
  const machine = {
    cores: availableParallelism(),
    loadAverageAtStart: loadavg()[0] as number,
    fsyncMicros: await measureFsyncMicros(deployments.latency.requestBytes),
  }
  const protocols = await resultsOf(flags.protocols, (name) => calibrate(name, machine.fsyncMicros))
  const experiments: ReadExperiment[] = flags.measuresReads ? ['leaseReads', 'nonVoter'] : []
  const reads = await resultsOf(experiments, (name) => calibrateReads(name, machine.fsyncMicros))
  return { deployments, machine, protocols, reads }
}

if (flags.help) print(usage)
else if (flags.json) print(JSON.stringify(await calibrateAll(), undefined, 2))
else printReport(await calibrateAll())
