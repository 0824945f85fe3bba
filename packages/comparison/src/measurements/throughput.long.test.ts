import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, expect, test } from 'vitest'
import { defaultComparison } from './comparison-settings.ts'
import { deploymentOf } from './deployment.ts'
import { figuresOf, testScaledRuns } from './testing/throughput-tests.ts'

const logs = [
  'raft',
  'multi-paxos',
  'pbft',
  'tendermint',
  'hotstuff',
  'simplex',
  'minimmit',
  'mysticeti',
]

describe('a run at a smaller scale agrees with the full run within 5%', () => {
  testScaledRuns([
    ['raft', 2048, 500, { bandwidth: '50Mbit' }],
    ['hotstuff', 1024, 1_000, { bandwidth: '20Mbit' }],
    ...logs.map((name) => [name, 8192, 800, {}] as const),
    // With 8,192 clients Raft is at three quarters of its maximum.
    ['raft', 32_768, 800, {}],
  ])
})

describe('four times or a quarter of a tuned parameter adds at most 10%', () => {
  const deployments = [{}, { bandwidth: '20Mbit' }, { network: 'zones', disk: '5ms', reads: 0.5 }]

  test.each(logs)('to the throughput of %s', (protocol) => {
    const schema = deploymentOf(protocol, defaultComparison).protocol.node.schema.parameters
    const tuned = deployments.map((changed) => ({
      changed,
      ...figuresOf(protocol, changed).throughput,
    }))
    for (const { parameters } of tuned) expect(Object.keys(parameters)).not.toEqual([])
    const names = new Set(tuned.flatMap(({ parameters }) => Object.keys(parameters)))
    for (const [turn, name] of [...names].entries()) {
      // Each value takes a whole load curve, so the deployments take turns. A campaign tries all of them.
      const tuningIt = tuned.filter(({ parameters }) => name in parameters)
      const first = turn % tuningIt.length
      const tried = [...tuningIt.slice(first), ...tuningIt.slice(0, first)].slice(0, scaled(1))
      for (const { changed, parameters, perSecond } of tried) {
        const value = parameters[name] as number
        const maximum = schema[name]?.maximum ?? Number.POSITIVE_INFINITY
        for (const other of [Math.ceil(value / 4), Math.min(maximum, 4 * value)]) {
          const { throughput } = figuresOf(protocol, { ...changed, parameters: { [name]: other } })
          const where = `${name}=${other} with ${JSON.stringify(changed)}`
          expect(throughput.perSecond / perSecond, where).toBeLessThan(1.1)
        }
      }
    }
  })
})
