import { replayViolation } from '@quorate/model-checker/counterexample/counterexample-replay'
import { DeepSearch } from '@quorate/model-checker/deep/deep-search'
import { deepWorld, type WorldKind } from '@quorate/model-checker/deep/deep-worlds'
import { membershipStrategy, viewStrategies } from '@quorate/model-checker/deep/strategies'
import { worldOptions } from '@quorate/model-checker/setup/world-options'
import type { Step } from '@quorate/model-checker/world/step'
import { Random } from '@quorate/primitives/random'
import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import hotstuffUnsignedView from './held-out/hotstuff-unsigned-view.ts'
import qbftHighestPrepared from './held-out/qbft-highest-prepared.ts'
import raftReusedReadContext from './held-out/raft-reused-read-context.ts'
import raftEarlyChange from './membership/raft-early-change.ts'
import raftRemovedLeader from './membership/raft-removed-leader.ts'
import hotstuffChain from './tuning/hotstuff-chain.ts'
import tendermintLock from './tuning/tendermint-lock.ts'

const views = (twin: number) => ({ nodes: 4, twin, lies: true, views: true })
const changes = { nodes: 4, crashes: true, membership: true }
const reads = { nodes: 3, crashes: true, reads: true }

function searched(
  protocol: Protocol,
  kind: WorldKind,
  strategy: number,
  seed: number,
  steps: number,
  fixed = 0,
) {
  const world = { ...deepWorld(protocol, kind, 1, new Random(1)), parameters: { fixed } }
  const search = new DeepSearch(worldOptions(protocol, world), { strategy, seed, steps })
  while (search.advance(steps));
  return { world, violation: search.result().violation }
}

/** Like `check`, which has several trials of each kind. */
function firstViolation(protocol: Protocol, kind: WorldKind, strategy: number, steps: number) {
  for (let seed = 1; seed <= 5; seed += 1) {
    const { world, violation } = searched(protocol, kind, strategy, seed, steps)
    if (violation) return { world, violation }
  }
  throw new Error(`no violation in ${protocol.name}`)
}

const replayed = (
  protocol: Protocol,
  world: CheckWorld,
  property: string,
  steps: readonly Step[],
) => replayViolation(worldOptions(protocol, world), { property, steps }).broken

// biome-ignore format: one row for each bug
describe.for([
  { protocol: tendermintLock, kind: views(2), strategy: viewStrategies.votes, property: 'agreement' },
  { protocol: hotstuffUnsignedView, kind: views(0), strategy: viewStrategies.votes, property: 'agreement' },
  { protocol: qbftHighestPrepared, kind: views(0), strategy: viewStrategies.votes, property: 'agreement' },
  { protocol: raftEarlyChange, kind: changes, strategy: membershipStrategy, property: 'state-machine safety' },
  { protocol: raftRemovedLeader, kind: { ...changes, nodes: 3 }, strategy: membershipStrategy, property: 'state-machine safety' },
  { protocol: raftReusedReadContext, kind: reads, strategy: 2, property: 'linearizability' },
])('$protocol.name', ({ protocol, kind, strategy, property }) => {
  test('is found without a world of its own', () => {
    expect(firstViolation(protocol, kind, strategy, 800_000).violation.property).toBe(property)
  })

  test('is not blamed once it is fixed', () => {
    expect(searched(protocol, kind, strategy, 1, 300_000, 1).violation).toBeUndefined()
  })
})

test('a commit without consecutive views is found through the gaps', { tags: 'long' }, () => {
  const { violation } = firstViolation(hotstuffChain, views(1), viewStrategies.gaps, 3_000_000)
  expect(violation.property).toBe('state-machine safety')
})

test('a lie about a certificate is explained with its old and its new value', () => {
  const { violation } = firstViolation(
    hotstuffUnsignedView,
    views(0),
    viewStrategies.votes,
    800_000,
  )
  const lies = violation.path.flatMap((step) => (step.kind === 'lie' ? step.change : []))
  expect(lies).toContainEqual(expect.stringMatching(/changes \w+\.viewNumber \(\d+ → \d+\)/))
  expect(lies.filter((lie) => /^(replaces|changes)/.test(lie) && !lie.includes('→'))).toEqual([])
})

test.for([
  {
    protocol: raftEarlyChange,
    kind: changes,
    strategy: membershipStrategy,
    bound: 'membershipChanges',
  },
  { protocol: raftReusedReadContext, kind: reads, strategy: 2, bound: 'repeats' },
])(
  'a replay takes an added request only within the bound $bound',
  ({ protocol, kind, strategy, bound }) => {
    const { world, violation } = firstViolation(protocol, kind, strategy, 800_000)
    const { property, path } = violation
    const without = { ...world, bounds: { ...world.bounds, [bound]: 0 } }
    expect(replayed(protocol, world, property, path)).toBeDefined()
    expect(() => replayed(protocol, without, property, path)).toThrow('cannot happen')
    // A change cannot be requested twice, and a repeat needs an earlier answer.
    const at = path.findIndex((step) => step.kind === 'propose' && step.encoded)
    const early = [...path.slice(0, bound === 'repeats' ? 0 : at + 1), path[at] as Step]
    expect(() => replayed(protocol, world, property, early)).toThrow('cannot happen')
  },
)
