import type { AnyNode, CheckWorld, NodeId } from '@quorate/protocol-api'
import { machine, natural, text, union } from '@quorate/protocol-api'
import type { Channels } from '@quorate/protocol-api/contract/channels'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { type ExploreOptions, explore, worldOptions } from '../index.ts'
import { DepthFirst } from '../search/depth-first.ts'
import { DeepSearch } from './deep-search.ts'

/**
 * Node 0 sends the digits 1, 0, 2 and 1 to every node, itself included. A node ignores a 0, and appends any other
 * digit to its word.
 */
function spelling(
  channels: Channels,
  isAllowed: (word: string) => boolean,
  world?: Partial<CheckWorld>,
) {
  class Speller extends machine({
    state: { word: text },
    message: union({ digit: { value: natural } }),
    record: union({}),
    command: union({}),
    timers: ['send'],
    parameters: {},
  }) {
    start(): void {
      if (this.host.self === 0) this.host.setTimer('send', 1_000)
    }
    timeout(): void {
      for (const value of [1, 0, 2, 1])
        for (const node of this.host.nodes) this.host.send(node, { kind: 'digit', value })
    }
    receive(_from: NodeId, { value }: { readonly value: number }): void {
      if (value > 0) this.word += value
    }
    propose(): void {}
    apply(): void {}
  }
  const broken = (nodes: ReadonlyMap<NodeId, Speller>) => {
    const wrong = [...nodes.values()].find(({ word }) => !isAllowed(word))
    return wrong && { nodes: [], message: wrong.word }
  }
  const protocol = defineProtocol({
    name: 'spelling',
    family: 'crash',
    shape: 'none',
    channels,
    node: Speller,
    invariants: [{ property: 'allowed words', broken }],
    worlds: [],
  })
  const bounds = { timeouts: 1, ...world?.bounds }
  return worldOptions(protocol, {
    name: 'digits',
    nodes: 2,
    ...world,
    bounds,
  }) as unknown as ExploreOptions
}

const searches = {
  'breadth-first': (options: ExploreOptions) => explore(options),
  'depth-first': (options: ExploreOptions) => finished(new DepthFirst(options)),
  deep: (options: ExploreOptions) => finished(new DeepSearch(options, { seed: 1, steps: 15_000 })),
}

function finished(search: Pick<DepthFirst<AnyNode>, 'advance' | 'result'>) {
  while (search.advance(Number.POSITIVE_INFINITY));
  return search.result()
}

const losing = { lose: true, duplicate: false, reorder: false }
const duplicating = { lose: false, duplicate: true, reorder: false }
const cases = [
  ['fifo links', 'fifo', {}, ['', '1', '12', '121']],
  ['lossy links', losing, {}, ['', '1', '2', '11', '12', '21', '121']],
  [
    'a duplicate',
    duplicating,
    { duplications: 1 },
    ['', '1', '11', '12', '112', '121', '122', '1121', '1211', '1221'],
  ],
] as const

for (const [name, search] of Object.entries(searches))
  test.for(cases)(`${name}, %s: exactly these words occur`, ([, channels, bounds, words]) => {
    const wrongWord = (allowed: readonly string[]) =>
      search(spelling(channels, (word) => allowed.includes(word), { bounds })).violation?.message
    expect(wrongWord(words)).toBeUndefined()
    for (const word of words) expect(wrongWord(words.filter((one) => one !== word))).toBe(word)
  })

test('symmetry reduction keeps the order of each link', () => {
  const options = spelling('fifo', (word) => '121'.startsWith(word), { nodes: 3 })
  // After the timeout, each node has received 0 to 4 messages. Nodes 1 and 2 are interchangeable.
  expect(explore(options)).toMatchObject({ verdict: 'held', uniqueStates: 1 + 5 * 25 })
  expect(explore({ ...options, symmetry: [1, 2] })).toMatchObject({
    verdict: 'held',
    uniqueStates: 1 + 5 * 15,
  })
})

test('a Byzantine node need not send in order', () => {
  const options = spelling('fifo', (word) => !word.startsWith('2'), {
    twins: [{ node: 0, second: [1] }],
  })
  expect(explore(options).verdict).toBe('violated')
  expect(searches.deep(options).verdict).toBe('violated')
})

test.for([
  [{ bounds: { losses: 1 } }, 'never lose a message: leave out losses'],
  [{ bounds: { duplications: 1 } }, 'never duplicate a message: leave out duplications'],
  [{ network: 'set' }, 'keep their order'],
  [{ opening: [{ timeout: 'send', node: 0 }, { lose: 'all' }] }, 'never lose a message'],
] as const)('fifo links refuse the world %j', ([world, message]) => {
  expect(() => explore(spelling('fifo', () => true, world))).toThrow(message)
})

test('partial-order reduction is refused', () => {
  const options = spelling('fifo', () => true)
  expect(() => explore({ ...options, invariants: [], reduction: 'partial-order' })).toThrow(
    'cannot be used with channels that keep their order',
  )
})
