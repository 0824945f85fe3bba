import { Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { variantNamed } from '../index.ts'
import { defineProtocol } from './define-protocol.ts'
import { displayName } from './display-name.ts'
import { FirstCome } from './testing/first-come.ts'

const never = () => undefined
const defined = defineProtocol({
  name: 'reworded',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
  // The new words contain the old ones, so a second application would show.
  displayNames: { lock: 'lock-holder' },
  invariants: [{ property: 'one lock', broken: never }],
  monitors: [{ property: 'lock monitor', output: never }],
  sometimes: [{ property: 'lock taken', holds: () => true }],
  checkers: () => [{ property: 'lock checker', kind: 'safety', violation: undefined }],
  lemmas: ['lock checker'],
  rateBounds: [{ property: 'one lock', maxRate: 0.5 }],
  worlds: [{ name: 'a lock', nodes: 3 }],
  mutants: [{ name: 'lock-lost', bug: 'None.', breaks: ['one lock'], node: FirstCome }],
  attacks: [{ name: 'steals-lock', what: 'Nothing.', inChaos: false, node: FirstCome }],
})

test.for([
  ['a protocol', defined],
  ['its copy', defineProtocol({ ...defined, name: 'reworded-copy' })],
] as const)('displayNames is applied once to %s', ([, protocol]) => {
  expect(protocol).toMatchObject({
    sometimes: [{ property: 'lock-holder taken' }],
    lemmas: ['lock-holder checker'],
    rateBounds: [{ property: 'one lock-holder' }],
    worlds: [{ name: 'a lock-holder' }],
    mutants: [{ name: 'lock-holder-lost', breaks: ['one lock-holder'] }],
    attacks: [{ name: 'steals-lock-holder' }],
  })
  const { properties } = new Experiment(planOf({ protocol: protocol.name })).complete().report(0)
  expect(properties.map(({ name }) => name).filter((name) => name.includes('lock'))).toEqual([
    'lock-holder checker',
    'one lock-holder',
    'lock-holder monitor',
  ])
})

test.for(['lock', 'lock-holder'])('a scenario may call it %s', (word) => {
  const { scenario } = planOf({
    protocol: `reworded-copy+${word}-lost`,
    byzantine: [`0=steals-${word}`],
    properties: [`${word} checker`],
  })
  expect(scenario).toMatchObject({
    protocol: 'reworded-copy+lock-holder-lost',
    byzantine: ['0=steals-lock-holder'],
    properties: ['lock-holder checker'],
  })
  expect(displayName(defined, `a ${word}`)).toBe('a lock-holder')
})

test('a copy of a built-in protocol may list a lemma by its former name', () => {
  const copy = defineProtocol({
    ...variantNamed('raft').protocol,
    name: 'raft-copy',
    lemmas: ['one lease'],
  })
  expect(copy.lemmas).toEqual(['exclusive lease'])
})

const plain = { family: 'crash', shape: 'decision', node: FirstCome } as const

test('a standard property keeps its name if an invariant of that name gets another', () => {
  const { name: protocol } = defineProtocol({
    ...plain,
    name: 'renamed-agreement',
    displayNames: { agreement: 'consensus' },
    invariants: [{ property: 'agreement', broken: never }],
  })
  const properties = ['agreement', 'consensus']
  expect(planOf({ protocol, properties }).scenario.properties).toEqual(properties)
})

test('a planted bug keeps its name if a flag could not give the new one', () => {
  const { mutants } = defineProtocol({
    ...plain,
    name: 'spaced',
    displayNames: { 'wrong-value': 'wrong value' },
    mutants: [{ name: 'wrong-value', bug: 'None.', breaks: ['decisions last'], node: FirstCome }],
  })
  expect(mutants).toMatchObject([{ name: 'wrong-value', breaks: ['agreement'] }])
  expect(planOf({ protocol: 'spaced+wrong-value' }).mutant).toBe(mutants[0])
})

test('a scenario can state an attack whose name has a colon', () => {
  const attacks = [{ name: 'lie:big', what: 'Nothing.', inChaos: true, node: FirstCome }]
  const { name: protocol } = defineProtocol({ ...plain, name: 'colon', attacks })
  expect(planOf({ protocol, byzantine: ['0=lie:big'] }).byzantine.get(0)).toEqual({
    kind: 'attack',
    name: 'lie:big',
  })
})
