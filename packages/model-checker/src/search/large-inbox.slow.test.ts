import { type Invariant, machine, natural, union } from '@quorate/protocol-api'
import { expect, onTestFinished, test, vi } from 'vitest'
import { StateSpace } from '../states/state-space.ts'
import { DepthFirst } from './depth-first.ts'
import { explore } from './exploration.ts'

const workers = 6
const reports = 3
const states = 2 ** (workers * reports)

/** Nearly all of the state is in the inbox of node 0, so each global state has an actor state of its own. */
class Collector extends machine({
  state: { received: natural },
  message: union({ report: { number: natural } }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self === 0) return
    for (let number = 0; number < reports; number += 1)
      this.host.send(0, { kind: 'report', number })
  }

  receive() {
    this.received += 1
  }

  timeout() {}
  propose() {}
  apply() {}
}

const bounded: Invariant<Collector> = {
  property: 'bounded',
  broken: (nodes) =>
    (nodes.get(0)?.received ?? 0) > workers * reports
      ? { nodes: [0], message: 'too many' }
      : undefined,
}
const world = { nodeClass: Collector, nodes: workers + 1, invariants: [bounded] }
const counts = { verdict: 'held', uniqueStates: states, generatedStates: 1 + 9 * states }

test('a depth-first search frees the actor states that have left its stack', () => {
  const free = vi.spyOn(StateSpace.prototype, 'freeUnusedActors')
  onTestFinished(() => free.mockRestore())
  const search = new DepthFirst(world)
  search.advance(Number.POSITIVE_INFINITY)
  expect(search.result()).toMatchObject(counts)
  expect(free).toHaveBeenCalled()
})

test('a breadth-first search drops lists of moves that would fill its memory', () => {
  expect(explore({ ...world, memoryBytes: 150_000_000 })).toMatchObject(counts)
})
