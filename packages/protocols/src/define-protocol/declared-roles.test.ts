import { machine, membersOf, type Roles, roleOf, union } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { describe, expect, test } from 'vitest'
import { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'

class Idle extends machine({
  state: {},
  message: union({}),
  record: union({}),
  command: union({ put: {} }),
  timers: ['tick'],
  parameters: {},
}) {
  start() {}
  receive() {}
  timeout() {}
  propose() {}
  apply() {}
}

let defined = 0
const define = (members: Partial<ProtocolDeclaration<Idle>>) =>
  defineProtocol({
    family: 'crash',
    shape: 'none',
    node: Idle,
    ...members,
    name: `idle-${++defined}`,
  })
const sizesOf = ({ worlds = [] }: ReturnType<typeof define>) => [
  ...new Set(worlds.map(({ nodes }) => nodes)),
]
const roles: Roles = { controller: {}, store: { count: [3, 5], maxFaulty: (count) => count >> 1 } }

test('the size and the resilience follow from the roles', () => {
  const protocol = define({ roles })
  expect(protocol).toMatchObject({ roles: ['controller', 'store'], defaultNodes: 4 })
  expect([4, 5, 6].map(protocol.resilience.maximumFaulty)).toEqual([1, 0, 2])
  expect(sizesOf(protocol)).toEqual([4, 6])
})

test.for<[Partial<ProtocolDeclaration<Idle>>, string]>([
  [{ roles: {} }, 'roles is empty'],
  [{ roles: { all: {} } }, 'roles.all: choose a name'],
  [{ roles: { a: { cuont: 3 } as never } }, "unknown key 'roles.a.cuont'"],
  [{ roles: { a: { count: 0 } } }, 'roles.a.count must be at least 1'],
  [{ roles: { a: { count: [] } } }, 'a list of different numbers'],
  [{ roles: { a: { count: 2, maxFaulty: 3 } } }, 'must be from 0 to 2'],
  [{ roles: { a: { crashes: 'stop' } } }, 'say with maxFaulty'],
  [{ roles: { a: { crashes: 'never', maxFaulty: 1 } } }, 'none can stay down'],
  [{ roles: { a: { commands: ['pot'] } } }, "the class has no command 'pot'"],
  [{ roles: { a: { count: [1, 2] }, b: { count: [1, 2] } } }, '3 nodes could mean'],
  [{ roles, defaultNodes: 5 }, 'the roles add up to 4 or 6'],
  [{ roles, resilience: { bound: '', maximumFaulty: () => 1 } }, 'follows from the roles'],
  [{ channels: 'fifi' as never }, 'must be lossy, reliable, fifo'],
  [{ channels: { lose: false } as never }, "has no 'duplicate'"],
  [{ minNodes: 4 }, 'minNodes is larger than defaultNodes'],
])('%j is refused', ([members, message]) => {
  expect(() => define(members)).toThrow(message)
})

describe('a protocol that is built on another derives its own worlds', () => {
  test('from other roles', () => {
    const protocol = define({ ...define({ roles }), roles: { peer: { count: 2 } } })
    expect(protocol).toMatchObject({ roles: ['peer'], defaultNodes: 2 })
    expect(sizesOf(protocol)).toEqual([2])
  })

  test('from the same roles and other channels', () => {
    const protocol = define({ ...define({ roles }), channels: 'reliable' })
    expect(sizesOf(protocol)).toEqual([4, 6])
    expect(protocol.worlds?.filter(({ bounds }) => bounds?.losses)).toEqual([])
  })

  test('from another size', () => {
    expect(sizesOf(define({ ...define({}), defaultNodes: 5 }))).toEqual([5])
  })
})

const noFaults = { bound: 'f = 0', maximumFaulty: () => 0 }
const onlyOdd = { bound: 'odd n', maximumFaulty: (nodes: number) => (nodes % 2) * (nodes >> 1) }

test.for<[Partial<ProtocolDeclaration<Idle>>, number[]]>([
  [{}, [3, 4, 5, 6, 7]],
  [{ defaultNodes: 5 }, [5, 6, 7]],
  [{ defaultNodes: 5, minNodes: 2 }, [2, 3, 4, 5, 6, 7]],
  [{ resilience: noFaults }, [3, 4, 5]],
  [{ resilience: noFaults, defaultNodes: 6 }, [6]],
  [{ resilience: onlyOdd }, [3, 5, 7]],
  [{ roles }, [4, 6]],
])('%j allows the sizes %j', ([members, allowed]) => {
  const sizes = new ClusterSizes(define(members))
  expect([1, 2, 3, 4, 5, 6, 7].filter((nodes) => sizes.allows(nodes))).toEqual(allowed)
})

test('a node asks for roles and their members', () => {
  const host = { self: 1, roles: ['controller', 'store', 'store'] }
  expect([roleOf(host), roleOf(host, 0)]).toEqual(['store', 'controller'])
  expect(membersOf(host, 'store')).toEqual([1, 2])
  expect(() => membersOf(host, 'stores')).toThrow("there is no role 'stores'")
  expect(() => roleOf({ self: 0 })).toThrow('roleOf needs roles with counts')
})
