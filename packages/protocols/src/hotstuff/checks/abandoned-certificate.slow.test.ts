import { DeepSearch, worldOptions } from '@quorate/model-checker'
import { replayViolation } from '@quorate/model-checker/counterexample/counterexample-replay'
import type { CheckWorld } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { variantNamed } from '../../catalogue.ts'
import { HotStuff } from '../hotstuff.ts'

/** Goes idle once it has executed its requests, even if no other node can learn of that from its branch. */
class IdlesTooEarly extends HotStuff {
  override provesExecuted(): boolean {
    return true
  }
}

const world: CheckWorld = {
  name: 'a twin',
  nodes: 4,
  twins: [{ node: 0 }],
  commands: [{ write: 'a', node: 'all' }],
  positions: 'counted',
  bounds: { timeouts: 12 },
}

test('a node catches up although the certificate that committed its request is on an abandoned branch', () => {
  const { protocol } = variantNamed('hotstuff')
  const options = worldOptions(protocol, world, IdlesTooEarly as never)
  const search = new DeepSearch(options, { seed: 1, steps: 300_000, liveness: true })
  search.advance(Number.POSITIVE_INFINITY)
  const { property = '', path: steps = [] } = search.result().violation ?? {}
  expect(property).toBe('progress')
  expect(replayViolation(worldOptions(protocol, world), { property, steps }).broken).toBeUndefined()
})
