import { machine } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { catalogue } from '../catalogue.ts'
import { defineProtocol } from './define-protocol.ts'
import { ChoosesAgain, FirstCome } from './testing/first-come.ts'

const define = (members: object) =>
  defineProtocol({ name: 'p', family: 'crash', shape: 'decision', node: FirstCome, ...members })
const invariant = { property: 'mine', broken: () => undefined }
const mutant = { name: 'again', node: ChoosesAgain }
const inWorld = (keys: object) => ({ worlds: [{ name: 'w', nodes: 3, ...keys }] })

test.each<[string, object]>([
  [
    'p: crashes must be one of recover, stop, not "recovery" (Did you mean recover?)',
    { crashes: 'recovery' },
  ],
  ['invariants must be an array, not a function', { invariants: () => [] }],
  ["invariants[0] has no 'property'", { invariants: [{ broken: invariant.broken }] }],
  ['eventually must be an object', { eventually: [invariant] }],
  ['defaultNodes must be an integer, not a bigint', { defaultNodes: 3n }],
  ['blockIntervalMicros must be a function, not 5', { blockIntervalMicros: 5 }],
  ['clocks.largestDriftPpm must be at least 0', { clocks: { largestDriftPpm: -1 } }],
  ['clients.asks must be one of', { clients: { asks: 'every', matchingReplies: () => 1 } }],
  ['rateBounds[0].maxRate must be at most 1', { rateBounds: [{ property: 'a', maxRate: 5 }] }],
  ['worlds[0].disk must be one of', inWorld({ disk: 'async' })],
  ["p, world 'w': bounds.crashes must be a natural", inWorld({ bounds: { crashes: 'all' } })],
  ["mutants[0].world has no 'nodes'", { mutants: [{ ...mutant, world: {} }] }],
])('a wrong value is refused: %s', (message, members) => {
  expect(() => define(members)).toThrow(message)
})

const monitor = { property: 'watched', output: () => undefined }
const goal = { property: 'reached', eventually: () => true }

test.each<[string, string, object]>([
  ['synchony', 'rename or remove it (Did you mean synchrony?)', { synchony: 'synchronous' }],
  ['author', 'rename or remove it', { author: 'me' }],
  ['invariant', '(Did you mean invariants?)', { invariant }],
  ['rules', 'rename or remove it', { rules: [invariant] }],
  ['retry', 'rename or remove it', { retry: true }],
  ['worlds[0].bounds.loses', '(Did you mean losses?)', inWorld({ bounds: { loses: 1 } })],
  [
    'invariants[0].inner',
    'the keys are property, broken, stable',
    { invariants: [{ ...invariant, inner: invariant }] },
  ],
  ['monitors[0].onCrash', 'the keys are property,', { monitors: [{ ...monitor, onCrash() {} }] }],
  ['goals[0].when', 'whenever', { goals: [{ ...goal, when: () => true }] }],
  ['clocks.maxOffset', 'maxOffsetMicros', { clocks: { largestDriftPpm: 0, maxOffset: 1 } }],
  [
    'roles.node.maxFault',
    '(Did you mean maxFaulty?)',
    { roles: { node: { count: 3, maxFault: 1 } } },
  ],
  ['presentation.captoin', '(Did you mean caption?)', { presentation: { captoin() {} } }],
  ['requests.propse', '(Did you mean propose?)', { requests: { propse() {} } }],
])('the unknown key %s is refused', (path, advice, members) => {
  expect(() => define(members)).toThrow(`p: unknown key '${path}': `)
  expect(() => define(members)).toThrow(advice)
})

test('a schema and its parameters have no unknown keys', () => {
  const withKeys = (keys: object) => () => machine({ ...FirstCome.schema, ...keys })
  const size = { what: 'a size', unit: 'entries', initial: 1, minimum: 1, maximum: 2, step: 1 }
  expect(withKeys({ timer: [] })).toThrow(/^unknown key 'timer': .*Did you mean timers/)
  expect(withKeys({ parameters: { size } })).toThrow('size has the key step: the keys are what,')
})

class Limit {
  readonly property = 'limited'
  readonly note = 'nothing reads this'
  readonly isOver = () => false
  output() {
    return this.report()
  }
  report() {
    return this.isOver() ? 'too many' : undefined
  }
}

test.each<[string, object]>([
  [
    'a helper',
    {
      monitors: [
        {
          ...monitor,
          helper() {},
          output() {
            return this.helper()
          },
        },
      ],
    },
  ],
  [
    'a constant',
    {
      invariants: [
        {
          ...invariant,
          max: 3,
          broken() {
            const { max } = this
            return max > 3 ? { nodes: [], message: 'too many' } : undefined
          },
        },
      ],
    },
  ],
  [
    'a member of the declaration',
    {
      label: 'node',
      roleOf() {
        return (this as { label: string }).label
      },
    },
  ],
  [
    'a member that is read through an alias',
    {
      monitors: [
        {
          ...monitor,
          limit: 3,
          output() {
            return this.limit > 3 ? 'too many' : undefined
          },
        },
      ],
    },
  ],
  ['the fields of a class', { monitors: [new Limit()] }],
  [
    'firstChaosSeed',
    { attacks: [{ ...mutant, what: 'chooses again', inChaos: true, firstChaosSeed: 12 }] },
  ],
])('%s is accepted, also in a spread of the protocol', (_, members) => {
  const renamed = { displayNames: { mine: 'ours', watched: 'seen' } }
  expect(define({ ...define({ ...members, ...renamed }), name: 'q' }).name).toBe('q')
})

test.each([{ initail: {} }, { onCrash() {} }])('an instance cannot have the field %o', (field) => {
  const monitors = [Object.assign(new Limit(), field)]
  expect(() => define({ monitors })).toThrow(`unknown key 'monitors[0].${Object.keys(field)[0]}'`)
})

test('a misspelt method of a class is refused', () => {
  class Misspelt extends Limit {
    replid() {}
  }
  expect(() => define({ monitors: [new Misspelt()] })).toThrow("unknown key 'monitors[0].replid'")
})

test('the members of a nested class excuse no misspelt key', () => {
  const output = () =>
    void new (class {
      initail = 0
      read = () => this.initail
    })()
  expect(() => define({ monitors: [{ ...monitor, output, initail: {} }] })).toThrow('initail')
})

test.each(catalogue)('a spread of $name is a valid declaration', (protocol) => {
  expect(define({ ...define({ ...protocol, name: 'p' }), name: 'q' }).node).toBe(protocol.node)
})

test('null, undefined and infinite bounds are accepted', () => {
  const world = inWorld({ disk: undefined, bounds: { crashes: Infinity, depth: Infinity } })
  expect(define({ leader: null, author: undefined, ...world }).worlds).toHaveLength(1)
})
