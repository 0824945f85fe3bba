import { minOf } from '@quorate/protocol-api'
import { evenSplitResult, offlineResult, splitResult } from './availability.ts'
import type { FaultFigures, FaultTimeouts } from './compared.ts'
import { type Deployment, isLarge } from './deployment.ts'
import { type FaultRun, runTrial } from './fault-run.ts'
import { chainTrial, logTrial, type Trial, timeoutsOf } from './fault-trial.ts'
import type { Finality } from './finality.ts'
import { leaderCrashOutage, type OutageResult, partitionOutage } from './outage.ts'
import { hasStableLeader } from './placed-leader.ts'
import { worstOf } from './run-verdict.ts'

/** A log that recovers slowly gets faults up to this many times as long. */
const maxStretch = 16
const seedsPerOutage = 3

/** Measures what clients see of a crash, a partition, 40% of the nodes offline and a split of the network. Its trials, one for each seed, serve further faults. */
export function faultFigures(deployment: Deployment, finality: Finality) {
  const { trials, ...outages } =
    deployment.protocol.shape === 'chain'
      ? outagesIn(chainTrial(deployment, finality))
      : logOutages(deployment)
  const [trial] = trials as [Trial]
  const split = splitResult(trial)
  const figures: FaultFigures = {
    ...outages,
    offline: offlineResult(trial),
    split,
    evenSplit: evenSplitResult(trial, split),
  }
  const { retryMicros } = trial
  const timeouts: FaultTimeouts = {
    parameters: timeoutsOf(trial.planOf(trial.deployment, {})),
    ...(retryMicros && { clientRetryMs: retryMicros / 1_000 }),
  }
  return { trials, figures, timeouts }
}

/** Lengthens the faults until the log recovers in their first half, or the end of a fault would end its outage. */
function logOutages(deployment: Deployment) {
  for (let stretch = 1; ; stretch *= 2) {
    const outages = medianOutages(deployment, stretch)
    const isSlow = [outages.leaderCrash, outages.partition].some(
      ({ secondsWithoutProgress, lastingSeconds }) => secondsWithoutProgress > lastingSeconds / 2,
    )
    if (!isSlow || stretch >= maxStretch) return outages
  }
}

/** An election depends on random timeouts, so one run may be far from typical. */
function medianOutages(deployment: Deployment, stretch: number) {
  const { scenario } = deployment
  const runs = Array.from({ length: isLarge(deployment) ? 1 : seedsPerOutage }, (_, i) => {
    const seed = (scenario.seed + i) % Number.MAX_SAFE_INTEGER
    return outagesIn(logTrial({ ...deployment, scenario: { ...scenario, seed } }, stretch))
  })
  const medianOf = (fault: 'leaderCrash' | 'partition'): OutageResult => {
    const results = runs.map((run) => run[fault])
    const sorted = results.toSorted((a, b) => a.secondsWithoutProgress - b.secondsWithoutProgress)
    return { ...(sorted[Math.floor(sorted.length / 2)] as OutageResult), ...worstOf(results) }
  }
  const trials = runs.flatMap((run) => run.trials)
  return { trials, leaderCrash: medianOf('leaderCrash'), partition: medianOf('partition') }
}

function outagesIn(given: Trial) {
  const baseline = runTrial(given)
  const trial = hasStableLeader(given.deployment.protocol)
    ? withWaitingClient(given, baseline)
    : given
  return {
    trials: [trial],
    leaderCrash: leaderCrashOutage(trial, baseline),
    partition: partitionOutage(trial, baseline),
  }
}

/** A gap begins when a client waits. So the fault strikes as the next request is sent, or a short election could pass unseen. */
function withWaitingClient(trial: Trial, { replies }: FaultRun): Trial {
  const calls = replies.map(({ atMicros, waitedMicros }) => atMicros - waitedMicros)
  const next = minOf(calls.filter((micros) => micros >= trial.struckMicros))
  return Number.isFinite(next) ? { ...trial, struckMicros: next } : trial
}
