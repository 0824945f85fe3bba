import { type Invariant, machine, natural, union } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { DepthFirst } from './depth-first.ts'
import { explore } from './exploration.ts'

/** Counts its timeouts, of which it has at most three. */
class Counter extends machine({
  state: { total: natural, last: natural },
  message: union({ count: {} }),
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
}) {
  start() {
    this.host.setTimer('tick', 1000)
  }

  timeout() {
    this.total += 1
    if (this.total < 3) this.host.setTimer('tick', 1000)
    else this.last = 1
  }

  isDone() {
    return this.#isLast()
  }

  #isLast() {
    return this.last === 1
  }

  receive() {}
  propose() {}
  apply() {}
}

function worldWhere(isBroken: (nodes: ReadonlyMap<number, Counter>) => boolean | undefined) {
  const invariant: Invariant<Counter> = {
    property: 'never',
    broken: (nodes) => (isBroken(nodes) ? { nodes: [], message: 'it happened' } : undefined),
  }
  const bounds = { timeouts: Number.POSITIVE_INFINITY }
  return { nodeClass: Counter, nodes: 2, bounds, invariants: [invariant] }
}

test('an invariant runs once for each combination of the fields that it reads', () => {
  const seen: string[] = []
  const world = worldWhere((nodes) => {
    seen.push([...nodes.values()].map(({ last }) => last).join())
    return false
  })
  expect(explore(world).uniqueStates).toBe(16)
  // The first call shows what it reads.
  expect(seen).toEqual(['0,0', '0,0', '1,0', '0,1', '1,1'])
})

test('an invariant may call a method that uses a private member', () => {
  const { violation } = explore(worldWhere((nodes) => nodes.get(1)?.isDone()))
  expect(violation?.path).toHaveLength(3)
})

test.for([0, 1])(
  'under symmetry, every state of an orbit gets a newly read field of node %i',
  (id) => {
    class Token extends Counter {
      override timeout() {
        this.total = 1
        this.last = 1
        this.broadcast({ kind: 'count' })
      }

      override receive() {
        this.total = 1
      }
    }
    // `last` is first read in the only orbit that has a violation, and its states have the same totals.
    const world = worldWhere(
      (nodes) => [...nodes.values()].every(({ total }) => total === 1) && nodes.get(id)?.last === 1,
    )
    const result = explore({
      ...world,
      nodeClass: Token,
      bounds: { timeouts: 1 },
      symmetry: 'nodes',
    })
    expect(result.violation?.path).toHaveLength(2)
  },
)

test('a depth-first search shortens the path to a violation that depends on a clock', () => {
  const world = worldWhere((nodes) => nodes.get(1)?.host.now() === 2000)
  const search = new DepthFirst({ ...world, clock: 'deadlines' })
  search.advance(Number.POSITIVE_INFINITY)
  expect(search.result().violation?.path).toHaveLength(2)
})
