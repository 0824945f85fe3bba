import { expect, test } from 'vitest'
import { catalogue, variantNamed } from '../protocols/catalogue.ts'
import { defineProtocol } from './define-protocol.ts'
import { droppedProperties } from './dropped-properties.ts'
import { registerProtocolFile } from './protocol-file.ts'
import { ChoosesAgain, FirstCome } from './testing/first-come.ts'
import { declarationWarnings } from './unknown-keys.ts'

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

test.each<[string, object]>([
  ["'synchony' is ignored (Did you mean synchrony?)", { synchony: 'synchronous' }],
  ["'author' is ignored", { author: 'me' }],
  ["'worlds[0].bounds.loses' is ignored (Did you mean losses?)", inWorld({ bounds: { loses: 1 } })],
  ["'invariants[0].inner' is ignored", { invariants: [{ ...invariant, inner: invariant }] }],
])('an unknown key is only a warning: %s', (warning, members) => {
  const protocol = define(members)
  expect(declarationWarnings(protocol)).toEqual([`p: the unknown key ${warning}`])
  expect(droppedProperties(protocol)).toBeUndefined()
})

test.each([
  'invariant',
  'invarients',
  'properties',
  'checker',
  'always',
  'liveness',
  'saftey',
  'eventual',
])('the key %s is a dropped property', (key) =>
  expect(droppedProperties(define({ [key]: () => [] }))).toContain(`'${key}'`),
)

test('an invariant under any unknown key is a dropped property', () => {
  for (const rules of [invariant, [invariant], { first: [invariant] }])
    expect(droppedProperties(define({ rules }))).toContain("'rules'")
  expect(droppedProperties(define(inWorld({ rules: [invariant] })))).toContain('worlds[0].rules')
})

test('a dropped property survives a spread, a file and a planted bug, until it is removed', () => {
  const protocol = define({ invariant, mutants: [mutant] })
  registerProtocolFile('./dropped.ts', { default: protocol })
  for (const copy of [{ ...protocol }, variantNamed('./dropped.ts+again').protocol])
    expect(droppedProperties(copy)).toContain("'invariant'")
  expect(droppedProperties(define({ ...protocol, invariant: undefined }))).toBeUndefined()
})

test.each(catalogue)('a spread of $name is a valid declaration', (protocol) => {
  expect(declarationWarnings(define({ ...protocol, name: 'p' }))).toEqual([])
})

test('null, undefined and infinite bounds are accepted', () => {
  const world = inWorld({ disk: undefined, bounds: { crashes: Infinity, depth: Infinity } })
  expect(declarationWarnings(define({ leader: null, ...world }))).toEqual([])
})
