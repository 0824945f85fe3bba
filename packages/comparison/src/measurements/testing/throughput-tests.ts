import { expect, test } from 'vitest'
import { type ComparisonSettings, defaultComparison } from '../comparison-settings.ts'
import { deploymentOf, withLeaderIn } from '../deployment.ts'
import { measureLoad } from '../load.ts'
import { logFigures } from '../log-figures.ts'

type Changes = Partial<ComparisonSettings>

function settingsOf(protocol: string, changed: Changes): ComparisonSettings {
  // Minimmit needs six nodes to tolerate a fault.
  return { ...defaultComparison, nodes: protocol === 'minimmit' ? 6 : 4, ...changed }
}

/** Measures a log protocol as a comparison does. */
export function figuresOf(protocol: string, changed: Changes) {
  const settings = settingsOf(protocol, changed)
  const deployment = deploymentOf(protocol, settings)
  const { leader } = settings
  return logFigures(leader ? withLeaderIn(deployment, leader) : deployment, settings, () => {})
}

/** Tests that a run with fewer clients and smaller requests measures the throughput of the full run. */
export function testScaledRuns(
  cases: readonly (readonly [
    protocol: string,
    clients: number,
    latencyMs: number,
    changed: Changes,
  ])[],
): void {
  test.each(cases)(
    '%s with %i clients, about %i ms and %j',
    (protocol, clients, latencyMs, changed) => {
      const deployment = deploymentOf(protocol, settingsOf(protocol, changed))
      const load = { clients, pipelinedShare: 1, expectedMicros: 1_000 * latencyMs, isHeavy: true }
      const [scaled, full] = [true, false].map((isScaled) =>
        measureLoad(deployment, load, isScaled),
      )
      expect(scaled).not.toEqual(full)
      expect((scaled?.perSecond ?? 0) / (full?.perSecond ?? 0)).toBeCloseTo(1, 1)
    },
  )
}
