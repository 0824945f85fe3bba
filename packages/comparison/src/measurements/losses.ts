import type { NodeId } from '@quorate/protocol-api'
import type { Judgement } from '@quorate/protocol-api/contract/verdict'
import { progressOf } from './availability.ts'
import type { Compared, Figures, Loss, Quantiles, RegionLoss } from './compared.ts'
import { clientRegionsOf, type Deployment, isLarge } from './deployment.ts'
import { type FaultRun, runTrial } from './fault-run.ts'
import type { Trial } from './fault-trial.ts'
import { quantilesMs } from './latency.ts'
import { type LossCase, locationsWithNodes, losesLeader, lossCasesOf } from './loss-cases.ts'
import { type LatencyAfterLoss, latenciesAfter } from './loss-latency.ts'
import { worstOf } from './run-verdict.ts'
import type { Zones } from './zones.ts'

type Latency = Pick<LatencyAfterLoss, 'leader' | 'meanLatencyMs' | 'latencyByRegionMs'>

/** What the runs without some nodes have shown. */
interface Outcome {
  readonly judgement: Judgement
  /** Absent if the protocol halts. */
  readonly recovery?: {
    readonly gapMs: number
    /** The latency with the leader that the election brought, and with the best and the worst that it could bring. */
    readonly elected: Latency
    readonly best: Latency
    readonly worst: Latency
  }
}

/**
 * Crashes single nodes, and then the nodes of each zone and of each region. The clients there go on.
 * @param trials one for each seed. Only a loss of the leader gets all, since only an election depends much on chance.
 */
export function lossesOf(
  deployment: Deployment,
  zones: Zones | undefined,
  trials: readonly Trial[],
  faultFree: Figures,
): Pick<Compared, 'regionLoss' | 'losses'> {
  const outcomes = new Map<string, Outcome>()
  const without = (lost: readonly NodeId[]): Outcome => {
    // Beside the interval between mined blocks, distances do not matter, so losses of one size share a run.
    const key = deployment.protocol.family === 'proof-of-work' ? `${lost.length}` : lost.join()
    const seeds = losesLeader(deployment, lost) ? trials : trials.slice(0, 1)
    const outcome = outcomes.get(key) ?? outcomeOf(deployment, seeds, lost, faultFree)
    outcomes.set(key, outcome)
    return outcome
  }
  return {
    regionLoss: Object.fromEntries(
      locationsWithNodes(deployment).map(({ name, nodes }) => [
        name,
        regionLossOf(nodes, without(nodes)),
      ]),
    ),
    losses: casesToTry(deployment, zones).map((one) => lossOf(deployment, one, without(one.lost))),
  }
}

/** In a large cluster, runs are slow and one follower hardly matters. So one of each role is tried, beside the leader if possible. */
function casesToTry(deployment: Deployment, zones: Zones | undefined): LossCase[] {
  const cases = lossCasesOf(deployment, zones)
  if (!isLarge(deployment)) return cases
  const followers = cases.filter(
    ({ kind, lost }) => kind === 'node' && !losesLeader(deployment, lost),
  )
  const triedFor = (role: LossCase['role']) => {
    const ofRole = followers.filter((one) => one.role === role)
    return ofRole.find(({ name }) => name === cases[0]?.name) ?? ofRole[0]
  }
  return cases.filter((one) => !followers.includes(one) || one === triedFor(one.role))
}

function regionLossOf(lost: readonly NodeId[], { recovery, judgement }: Outcome): RegionLoss {
  const leader = recovery?.elected.leader
  return {
    continues: recovery !== undefined,
    gapMs: recovery?.gapMs ?? null,
    latencyByRegionMs: recovery?.elected.latencyByRegionMs ?? null,
    meanLatencyMs: recovery?.elected.meanLatencyMs ?? null,
    nodes: lost.length,
    ...(leader && { leader }),
    ...judgement,
  }
}

function lossOf(
  deployment: Deployment,
  { lost, ...named }: LossCase,
  { recovery, judgement }: Outcome,
): Loss {
  const hasLeader = losesLeader(deployment, lost)
  const common = { ...named, nodes: lost.length, hasLeader }
  if (!recovery)
    return { ...common, continues: false, gapMs: null, meanLatencyMs: null, ...judgement }
  const { gapMs, best, worst } = recovery
  return {
    ...common,
    continues: true,
    gapMs,
    meanLatencyMs: { best: best.meanLatencyMs, worst: worst.meanLatencyMs },
    ...(hasLeader && { leaders: { best: best.leader as string, worst: worst.leader as string } }),
    ...judgement,
  }
}

function outcomeOf(
  deployment: Deployment,
  trials: readonly Trial[],
  lost: readonly NodeId[],
  faultFree: Figures,
): Outcome {
  const { regions, regionOfNode, roleOfNode, protocol } = deployment
  const left = [...regionOfNode.keys()].filter((node) => !lost.includes(node))
  if (!left.some((node) => roleOfNode[node] === 'voter')) return { judgement: worstOf([faultFree]) }
  const runs = trials
    .map((trial) => ({
      trial,
      run: runTrial(trial, `crash:${lost.join(',')}`, 'until it recovers'),
    }))
    .sort((one, other) => one.run.outageMicros - other.run.outageMicros)
  const { trial, run } = runs[runs.length >> 1] as (typeof runs)[0]
  const verdicts: Judgement[] = runs.map((one) => one.run)
  if (!(run.hasRecovered || progressOf(left, run, trial).finalises))
    return { judgement: worstOf(verdicts) }
  const gapMs = run.outageMicros / 1_000
  if (protocol.shape !== 'log') {
    const only = chainLatency(trial, run, left.length, faultFree)
    return {
      judgement: worstOf(verdicts),
      recovery: { gapMs, elected: only, best: only, worst: only },
    }
  }
  const latencies = latenciesAfter(deployment, lost)
  const [best, worst] = [latencies[0] as Latency, latencies.at(-1) as Latency]
  const electedIn = regions[regionOfNode[run.laterLeader ?? (left[0] as NodeId)] as number]
  const elected = latencies.find(({ leader }) => leader === electedIn) ?? worst
  return {
    judgement: worstOf([...verdicts, ...latencies]),
    recovery: { gapMs, elected, best, worst },
  }
}

/** Where finality is a number of blocks, they come slower by the share that is lost. Otherwise the clients have measured it. */
function chainLatency(
  trial: Trial,
  { replies }: FaultRun,
  nodesLeft: number,
  { latencyMs, meanLatencyMs }: Figures,
): Latency {
  const { deployment, struckMicros, lastingMicros, awaitsOnlyInclusion } = trial
  const slower = deployment.scenario.nodes / nodesLeft
  const during = replies.filter(
    ({ isFinal, atMicros, waitedMicros }) =>
      isFinal && atMicros - waitedMicros >= struckMicros && atMicros < struckMicros + lastingMicros,
  )
  const quantiles: Quantiles = awaitsOnlyInclusion
    ? { p50: slower * latencyMs.p50, p99: slower * latencyMs.p99 }
    : quantilesMs(during.map(({ waitedMicros }) => waitedMicros))
  return {
    latencyByRegionMs: Object.fromEntries(
      clientRegionsOf(deployment).map((name) => [name, quantiles]),
    ),
    meanLatencyMs: awaitsOnlyInclusion ? slower * meanLatencyMs : quantiles.p50,
  }
}
