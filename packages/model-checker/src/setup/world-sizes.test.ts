import type { CheckWorld } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { variantNamed } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { explore } from '../search/exploration.ts'
import { worldOptions } from './world-options.ts'
import {
  containsWorld,
  smallerWorlds,
  withCrash,
  withoutTimeouts,
  withSurvivingMessages,
} from './world-sizes.ts'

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

test('messages that survive their sender make only a world with a crash smaller', () => {
  const crashing = withCrash(small)
  expect(containsWorld(crashing, withSurvivingMessages(crashing))).toBe(true)
  expect(containsWorld(withSurvivingMessages(crashing), crashing)).toBe(false)
  expect(containsWorld(withSurvivingMessages(crashing), small)).toBe(true)
})

test('a world keeps the timeouts that drive it', () => {
  expect(withoutTimeouts(small)).toMatchObject({ name: 'small, no timeout', bounds: {} })
  expect(withoutTimeouts({ ...small, timing: 'lockstep' })).toBeUndefined()
  expect(withoutTimeouts({ ...small, commands: [] })).toBeUndefined()
})

test('a smaller world of a log is explored in full, and commits a write', () => {
  const { protocol } = variantNamed('raft')
  const world = smallerWorlds(protocol, new ClusterSizes(protocol), small).find(({ name }) =>
    name.includes('election'),
  )
  expect(
    explore(worldOptions(protocol, withoutTimeouts(world as CheckWorld) as CheckWorld)),
  ).toMatchObject({
    complete: true,
    hasDecided: true,
  })
})
