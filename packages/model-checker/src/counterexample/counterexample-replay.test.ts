import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { variantNamed } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { explore, worldOptions } from '../index.ts'
import { referenceModels } from '../models/reference-models.ts'
import type { Counterexample } from './counterexample.ts'
import { replayCounterexample } from './counterexample-replay.ts'

const schema = 'quorate.counterexample/2' as const
const quorate = '0.1.0'

/** Model-checks a protocol, and returns the counterexample as it would be stored in a file. */
function foundIn(protocol: string, world: CheckWorld): Counterexample {
  const variant = variantNamed(protocol)
  const { violation } = explore(worldOptions(variant.protocol, worldFrom(world), variant.node))
  if (!violation) throw new Error(`nothing is violated by ${protocol}`)
  const { path: steps, ...rest } = violation
  return { schema, quorate, protocol, world: { ...world } as never, ...rest, steps }
}

const twoLeaders = foundIn('raft+two-votes-in-a-term', {
  name: 'two candidates',
  nodes: 3,
  bounds: { timeouts: { election: 2 } },
})

describe('a replayed counterexample', () => {
  test('violates its property at the last step, and not before', () => {
    const { broken, steps, opening } = replayCounterexample(twoLeaders)
    expect(broken).toEqual({ nodes: twoLeaders.nodes, message: twoLeaders.message })
    expect(steps.map(({ step }) => step)).toEqual(twoLeaders.steps)
    expect([...opening.keys()]).toEqual([0, 1, 2])
    for (let length = 0; length < twoLeaders.steps.length; length += 1) {
      const shorter = { ...twoLeaders, steps: twoLeaders.steps.slice(0, length) }
      expect(replayCounterexample(shorter).broken).toBeUndefined()
    }
  })

  test('violates no other property, and none once the bug is fixed', () => {
    expect(replayCounterexample({ ...twoLeaders, property: 'log matching' }).broken).toBeUndefined()
    expect(() => replayCounterexample({ ...twoLeaders, protocol: 'raft' })).toThrow(
      /^cannot happen: /,
    )
  })

  test('of a reference model violates its history invariant', () => {
    const model = referenceModels.find(({ name }) => name === 'single-copy-register')
    const { violation } = explore(model?.options({ servers: 2 }) ?? { nodes: 0 })
    if (!violation) throw new Error('nothing is violated')
    const { path: steps, ...rest } = violation
    const found = { schema, quorate, protocol: 'single-copy-register', world: { servers: 2 } }
    const { broken } = replayCounterexample({ ...found, ...rest, steps })
    expect(broken?.message).toBe(violation.message)
    const shorter = { ...found, ...rest, steps: steps.slice(0, -1) }
    expect(replayCounterexample(shorter).broken).toBeUndefined()
  })

  test('reports a liveness violation only if no fair run reaches the goal', () => {
    const { protocol } = variantNamed('paxos')
    const property = protocol.eventually?.property ?? ''
    expect(property).not.toBe('')
    const world = { name: 'one proposer', nodes: 2, commands: [{ propose: 'a', node: 0 }] }
    const early = { schema, quorate, protocol: 'paxos', world, property, message: '', nodes: [] }
    // Nothing is decided in the initial state, but a continuation decides.
    expect(replayCounterexample({ ...early, steps: [] }).broken).toBeUndefined()
    // If no node proposes, nothing is ever decided.
    const idle = { ...early, world: { name: 'nobody proposes', nodes: 2 }, steps: [] }
    expect(replayCounterexample(idle).broken?.message).toMatch(/^the goal has not been reached/)
  })

  test('of an unknown world or protocol is rejected', () => {
    expect(() => replayCounterexample({ ...twoLeaders, protocol: 'rift' })).toThrow(
      /^unknown protocol 'rift': /,
    )
    expect(() => replayCounterexample({ ...twoLeaders, world: { nodes: 3 } })).toThrow(RangeError)
    const other = { ...twoLeaders.world, bounds: { timeouts: { heart: 1 } } }
    expect(() => replayCounterexample({ ...twoLeaders, world: other })).toThrow(
      "timeouts: 'heart' is not a timer",
    )
  })
})
