import { longUnless } from '@quorate/primitives/testing/long-tier'
import { catalogue } from '@quorate/protocols/catalogue'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { expect, test } from 'vitest'
import { defaultComparison } from './comparison-settings.ts'
import { deploymentOf } from './deployment.ts'
import { measureLatency } from './latency.ts'
import { measureLoad } from './load.ts'
import { measureRate } from './throughput.ts'

/** All round trips are equal, so it does not matter which leader a run elects. */
const network = { regions: ['here'], roundTripMs: [[20]], jitter: 0.01 }
const rate = 40

for (const { name: protocol } of catalogue.filter(({ shape }) => shape === 'log'))
  test(
    `run and compare measure the same latency of ${protocol} at the same rate`,
    longUnless(['raft', 'pbft'].includes(protocol)),
    () => {
      // Minimmit needs six nodes to tolerate a fault.
      const shared = { network, nodes: protocol === 'minimmit' ? 6 : 4, reads: 0 }
      const plan = planOf({ ...shared, protocol, rate, requestSize: '512B', for: '6s' })
      const ran = new Experiment(plan).complete().report(0)
      const deployment = deploymentOf(protocol, { ...defaultComparison, ...shared })
      const lightMs = measureLatency(deployment).latencyMs.p50
      const load = {
        clients: 16,
        pipelinedShare: 1,
        expectedMicros: 1_000 * lightMs,
        isHeavy: false,
      }
      const curve = [measureLoad(deployment, load)]
      const { latencyMs, point } = measureRate(deployment, rate, curve, lightMs)
      expect(ran).toMatchObject({ verdict: 'held', rate: { reached: true } })
      const ratio = (latencyMs?.p50 as number) / (ran.metrics.latencyMs?.p50 as number)
      expect(Math.abs(ratio - 1)).toBeLessThan(0.1)
      const tuned = Object.entries(point?.parameters ?? {})
      expect(tuned.filter(([name, value]) => value < (plan.parameters[name] as number))).toEqual([])
    },
  )
