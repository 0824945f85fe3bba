/**
 * The CPU time of a simulated event of each newer protocol, relative to one of HotStuff, with default settings and
 * all checkers. The target is at most 2. The protocols take turns, so a busy machine slows them all alike.
 */
import type { Scenario } from '@quorate/simulator/experiments'
import { measure } from './simulated-run.ts'
import { sized } from './size.ts'

const rounds = sized(3, 1)

/** Each run has a few hundred thousand events. */
const scenarios: readonly Scenario[] = [
  { protocol: 'hotstuff', for: '5s' },
  { protocol: 'simplex', for: '3s' },
  { protocol: 'minimmit', for: '2s' },
  { protocol: 'mysticeti', for: '3s' },
  { protocol: 'snowball', nodes: 200 },
  { protocol: 'snowman', until: 60 },
  { protocol: 'praos', until: 1_500 },
  { protocol: 'gasper', until: 4_000 },
]

const tiny = ({ protocol }: Scenario): Scenario =>
  protocol === 'snowball' ? { protocol } : { protocol, until: 10 }

const best = scenarios.map(() => ({ micros: Number.POSITIVE_INFINITY, events: 0 }))
for (let round = 0; round < rounds; round++) {
  for (const [i, scenario] of scenarios.entries()) {
    const { events, processorSeconds } = measure(sized(scenario, tiny(scenario)), false)
    best[i] = { events, micros: Math.min(best[i]?.micros ?? 0, (1e6 * processorSeconds) / events) }
  }
}
for (const [i, { micros, events }] of best.entries()) {
  const ratio = (micros / (best[0]?.micros ?? 0)).toFixed(2)
  const name = scenarios[i]?.protocol.padEnd(10)
  process.stdout.write(
    `${name} ${micros.toFixed(2)} µs per event, ${ratio} times HotStuff's; ${events} events\n`,
  )
}
