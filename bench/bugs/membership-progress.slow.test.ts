import { DeepSearch } from '@quorate/model-checker/deep/deep-search'
import { worldOptions } from '@quorate/model-checker/setup/world-options'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { declaration, Raft } from './membership/raft-early-change.ts'

/** In a cluster of five, two crashes are tolerated. But they may be two of three voters. */
const world = {
  name: 'changes and crashes',
  nodes: 5,
  parameters: { fixed: 1 },
  commands: [{ write: 'a' }, { write: 'b' }],
  bounds: { timeouts: 30, crashes: 2, membershipChanges: 4 },
}

test.for([
  { name: 'stopping-voters', crashes: 'stop' },
  {
    name: 'voters-that-stay-down',
    goals: [{ property: 'a leader is elected', eventually: hasLeader }],
  },
])('$name: no progress is demanded without a quorum of the voters', (members) => {
  const protocol = defineProtocol({ ...declaration, node: Raft, ...members } as never)
  const settings = { seed: 1, steps: 1_000_000, strategy: 3, liveness: true }
  const search = new DeepSearch(worldOptions(protocol, world), settings)
  while (search.advance(settings.steps));
  const { violation, healedStates } = search.result()
  expect(violation).toBeUndefined()
  expect(healedStates).toBeGreaterThan(10)
})

function hasLeader({ nodes }: { nodes: ReadonlyMap<number, Raft> }): boolean {
  return [...nodes.values()].some(({ role }) => role === 'leader')
}
