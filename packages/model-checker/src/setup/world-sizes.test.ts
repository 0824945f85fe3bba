import type { CheckWorld } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { variantNamed } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { explore } from '../search/exploration.ts'
import { worldOptions } from './world-options.ts'
import { containsWorld, smallerWorlds } from './world-sizes.ts'

const small: CheckWorld = {
  name: 'small',
  nodes: 3,
  commands: [{ write: 'a' }],
  bounds: { timeouts: 1 },
}

test.each<[Partial<CheckWorld>, boolean]>([
  [{ commands: [{ write: 'a' }, { write: 'b' }] }, true],
  [{ bounds: { timeouts: 2, crashes: 1 } }, true],
  [{ bounds: { crashes: 1 } }, false],
  [{ commands: [{ read: true }] }, false],
  [{ twins: [{ node: 0 }] }, false],
  [{ nodes: 4 }, false],
])('with %j, a world contains the smaller one: %s', (change, contains) => {
  expect(containsWorld({ ...small, ...change, name: 'large' }, small)).toBe(contains)
})

test('a smaller world of a log is explored in full, and commits a write', () => {
  const { protocol } = variantNamed('raft')
  const world = smallerWorlds(protocol, new ClusterSizes(protocol), small).find(({ name }) =>
    name.includes('election'),
  )
  expect(explore(worldOptions(protocol, world as CheckWorld))).toMatchObject({
    complete: true,
    hasDecided: true,
  })
})
