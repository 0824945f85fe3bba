import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { gasperMutants } from '../../packages/protocols/src/gasper/checks/gasper.mutants.ts'
import { ForkChoice } from '../../packages/protocols/src/gasper/fork-choice.ts'
import type { Block } from '../../packages/protocols/src/gasper/gasper.messages.ts'
import { firstDifference, type Recording } from './gasper-replay.ts'
import { isInstalled, recordingsOf } from './gasper-specification.ts'

const hint = isInstalled() ? '' : ' (skipped: run `npm run oracle -- gasper --install`)'

/** The third random history has an inactivity leak. `npm run oracle -- gasper` runs all cases. */
const cases = [
  'random.1',
  'random.3',
  'ex_ante.ex_ante_sandwich_with_honest_attestation',
  'get_head.discard_equivocations_on_attester_slashing',
  'finality.finality_rule_1',
]

const bugsOfValidators = ['always-builds-on-head', 'votes-not-persisted']

/** A node checks proposers against its own schedule, which is not the specification's. */
function withoutDuties(Node: typeof ForkChoice): typeof ForkChoice {
  return class extends Node {
    override evaluate(block: Block) {
      return ForkChoice.prototype.evaluate.call(this, block)
    }
  }
}

/** The recordings of the cases, in their order, as gzipped JSON. CI replays them, since it does not install the specification. */
const storedFile = new URL('testing/gasper-recordings.json.gz', import.meta.url)
const stored: Recording[] = JSON.parse(gunzipSync(readFileSync(storedFile)).toString())

test.runIf(isInstalled())(
  `Ethereum’s executable specification gives the stored recordings${hint}`,
  { tags: 'long' },
  () => {
    expect([...recordingsOf(cases).values()].flat()).toEqual(stored)
  },
)

describe('the stored behaviour of Ethereum’s executable specification', () => {
  test('agrees with the store after every call', () => {
    expect(stored.map((one) => firstDifference(one))).toEqual(cases.map(() => undefined))
  })

  test('disagrees with each planted bug of the fork choice', () => {
    const unnoticed = gasperMutants
      .filter(({ name }) => !bugsOfValidators.includes(name))
      // The recordings have no forged signatures.
      .filter(({ name }) => name !== 'attestation-signature-unchecked')
      .filter(({ node }) =>
        stored.every((one) => firstDifference(one, withoutDuties(node as never)) === undefined),
      )
    expect(unnoticed.map(({ name }) => name)).toEqual([])
  })
})
