import { expect, test } from 'vitest'
import { explicitScenario } from '../shrinking/explicit-scenario.ts'
import { shrink } from '../shrinking/shrinking.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { Scenario } from './scenario/scenario.ts'

const regions = ['EU (Frankfurt) eu-central-1', 'Paris, France', '東京', 'leader', 'Oslo', 'Lima']
const network = {
  regions,
  roundTripMs: regions.map((_, from) => regions.map((_, to) => (from === to ? 1 : 20))),
}
const base = { protocol: 'raft', network, regions: 'Frankfurt=2,Paris=1,東京=1,leader=1,Oslo=0' }

function planned(fault: string, changed: Partial<Scenario> = {}) {
  return planOf({ ...base, faults: [fault], for: '6s', ...changed })
}

test.each([
  ['crash:Frankfurt@1s', 'crash:0,1@1s'],
  ['crash:eu-central-1,東京@1s', 'crash:0,1,3@1s'],
  ['slow:Paris, France:10x@1s+1s', 'slow:2:10x@1s+1s'],
  ['partition:Paris, France|rest@1s', 'partition:2|rest@1s'],
  ['partition:frankfurt,leader|rest@1s', 'partition:0,1,leader|rest@1s'],
  ['cut:東京>0@1s', 'cut:3>0@1s'],
  ['isolate:paris@1s', 'isolate:Paris France@1s'],
  ['isolate:Paris France@1s', 'isolate:Paris France@1s'],
  ['crash:leader@1s', 'crash:leader@1s'],
])('%s means %s', (fault, meant) => {
  expect(planned(fault).faults.map(formatFault)).toEqual([meant])
})

test.each([
  ['crash:Oslo@1s', "the region 'Oslo' has no node"],
  ['partition:Lima|rest@1s', "the region 'Lima' has no node"],
  [
    'crash:Frankfort@1s',
    /is not a target: .* or a region \(the nodes are in EU .*mean Frankfurt\?\)$/,
  ],
])('%s is refused', (fault, message) => {
  expect(() => planned(fault)).toThrow(message)
})

test.each([1, 2, 3])(
  'with nodes that seed %i places by shares, a region has the right ones',
  (seed) => {
    const faults = ['crash:Europe@1s']
    const experiment = new Experiment(planOf({ protocol: 'nakamoto', nodes: 30, seed, faults }))
    const { placement = [] } = experiment.report(0)
    const nodes = [...placement.keys()].filter((node) =>
      /^europe$/i.test(placement[node] as string),
    )
    expect(experiment.plan.faults[0]?.action).toEqual({
      kind: 'crash',
      target: { kind: 'nodes', nodes },
    })
  },
)

test('an isolated region with a majority goes on serving its own clients', () => {
  const decisions = (fault: string, clients: number) =>
    new Experiment(planned(fault, { regions: 'Oslo=1,Frankfurt=2', clients })).complete().report(0)
      .metrics.decisions
  // The first client is in Oslo, and the second in Frankfurt.
  expect(decisions('isolate:Frankfurt@0s', 2)).toBeGreaterThan(100)
  expect(decisions('isolate:Frankfurt@0s', 1)).toBeLessThan(5)
  expect(decisions('isolate:1,2@0s', 2)).toBe(0)
})

test('the explicit scenario of an isolated region gives the same run', () => {
  const experiment = new Experiment(planned('isolate:frankfurt@1s+2s')).complete()
  const again = new Experiment(planOf(explicitScenario(experiment))).complete()
  expect(again.report(0).traceHash).toBe(experiment.report(0).traceHash)
})

test('a failure with faults of regions shrinks', () => {
  const faults = [
    'isolate:Frankfurt@500ms+1s',
    'disk-loss:Frankfurt,Paris,東京@3s+100ms',
    'crash:4@3s',
  ]
  const shrunk = shrink({ ...base, faults, clients: 2, thinkTime: '200ms', for: '8s' })
  const plan = planOf(shrunk?.scenario as Scenario)
  expect(plan.nodes).toBeLessThan(5)
  expect(new Experiment(plan).complete().report(0).verdict).toBe('violated')
})
