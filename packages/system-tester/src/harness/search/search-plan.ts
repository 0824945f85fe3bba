import { Random } from '@quorate/primitives/random'
import { microsPerSecond } from '@quorate/protocol-api'
import { plannedFaults } from '../planned-faults.ts'
import { latencyDistributions, maxRequests, type TestSettings, workloadNamed } from '../settings.ts'
import { drawPlan, type SystemTestPlan } from '../system-test-plan.ts'
import type { TestRun } from '../test-run.ts'
import type { Draft, Draw, FixedSettings } from './draft.ts'
import { withBursts } from './request-bursts.ts'
import { kindOfSeed, mixedFaults, roundOf } from './run-kinds.ts'

const latenciesMs = [0, 2, 10, 25, 50, 80]

/** The plan of one seed of a search. As in swarm testing (Groce et al., 2012), each seed has its own latency and faults. */
export function drawSearchPlan(
  settings: TestSettings,
  seed: number,
  fixed: FixedSettings,
): SystemTestPlan {
  const { draw, draft } = draftOf(settings, seed, fixed)
  return planOf(draw, draft)
}

/** A run that does not fit gives way to mixed faults. */
function draftOf(settings: TestSettings, seed: number, fixed: FixedSettings) {
  const { kind, draw } = drawOf(settings, seed, fixed)
  const draft = kind.draw(draw)
  return draft && fits(draft, settings)
    ? { kind, draw, draft }
    : { kind: mixedFaults, draw, draft: mixedFaults.draw(draw) }
}

/** The names of the kinds of run of which these seeds have fewer than a round needs. */
export function runKindsLeftOut(
  settings: TestSettings,
  seeds: readonly number[],
  fixed: FixedSettings,
): string[] {
  const round = roundOf(settings)
  const missing = new Map(round.map((kind) => [kind, kind.needed(settings)]))
  for (const seed of seeds) {
    const { kind } = kindOfSeed(settings, seed)
    const count = missing.get(kind) ?? 0
    if (count > 0 && draftOf(settings, seed, fixed).kind === kind) missing.set(kind, count - 1)
  }
  // Every other kind of run has faults too, so a report gains nothing by naming the mixed ones.
  return [...missing].flatMap(([kind, count]) =>
    count > 0 && kind !== mixedFaults ? kind.name : [],
  )
}

/** The further plans of a seed, which aim at what its first run has done. */
export function drawFurtherPlans(
  settings: TestSettings,
  first: TestRun,
  fixed: FixedSettings,
): SystemTestPlan[] {
  const { kind, draw } = drawOf(settings, first.plan.seed, fixed)
  return (kind.further?.(draw, first) ?? [])
    .filter((draft) => fits(draft, settings))
    .map((draft) => ({ ...planOf(draw, draft), isFurtherRun: true }))
}

function drawOf(ofSearch: TestSettings, seed: number, fixed: FixedSettings) {
  const { kind, turn, isRepeat } = kindOfSeed(ofSearch, seed)
  const random = new Random(seed).split('swarm')
  const settings = {
    ...ofSearch,
    latencyMs: random.pick(latenciesMs),
    latencyDistribution: random.pick(latencyDistributions),
    ...fixed,
  }
  return { kind, draw: { settings, fixed, seed, turn, isRepeat, random } }
}

function fits({ endMicros }: Draft, { rate }: TestSettings): boolean {
  return (rate * endMicros) / microsPerSecond <= maxRequests
}

function planOf({ settings: ofSearch, fixed, seed }: Draw, draft: Draft): SystemTestPlan {
  const { faults, endMicros, keepsRequestAt = () => true } = draft
  const timeLimitSeconds = endMicros / microsPerSecond
  const settings = { ...ofSearch, randomFaults: [], timeLimitSeconds, ...draft.settings, ...fixed }
  const plan = drawPlan({ ...settings, randomFaults: [] }, seed)
  const requests = plan.requests.filter(({ atMicros }) => keepsRequestAt(atMicros))
  return {
    ...plan,
    settings,
    requests: workloadNamed(settings.workload).system
      ? withBursts(requests, settings.concurrency, new Random(seed).split('bursts'))
      : requests,
    faults: plannedFaults(settings, faults, seed),
    isSwarm: true,
    ...draft.plan,
  }
}
