import { describe, expect, test } from 'vitest'
import { gweiPerEth, isSlashableAttestationData } from './beacon-state.ts'
import {
  Attestation,
  AttesterSlashing,
  Checkpoint,
  Header,
  ProposerSlashing,
} from './gasper.messages.ts'
import { range, ScriptedStore } from './testing/scripted-store.ts'

const all = range(0, 12)

/** One letter per epoch, from epoch 1. Its votes are included on `t`ime, `l`ate in the next epoch, or `-` never. */
function chainOf(epochs: string): ScriptedStore {
  const store = new ScriptedStore()
  let late: Attestation[] = []
  for (const [index, kind] of Array.from(epochs).entries()) {
    const slot = 4 * (index + 1)
    store.add(`${slot}`, store.head, slot, { attestations: late })
    const votes = [store.vote(`${slot}`, slot, all)]
    late = kind === 'l' ? votes : []
    if (kind === 't') store.add(`${slot + 1}`, `${slot}`, slot + 1, { attestations: votes })
  }
  return store
}

describe('justification and finalisation', () => {
  test.each([
    ['t', 0, 0, 'nothing is counted before epoch 2 ends'],
    ['-tt', 3, 2, 'a link to the next epoch finalises its source'],
    ['-tlt', 4, 2, 'a link over a justified epoch finalises its source'],
    ['-t-t', 4, 0, 'a link over an unjustified epoch finalises nothing'],
    ['-tl-', 3, 2, 'a link to the next epoch also finalises when it is counted late'],
    ['-lll-', 4, 2, 'a link over a justified epoch also finalises when it is counted late'],
    ['-ll-', 3, 0, 'two justified epochs without a link between them finalise nothing'],
  ])('%s justifies %d and finalises %d: %s', (epochs, justified, finalized) => {
    const state = chainOf(epochs).stateAt(epochs.length + 1)
    expect([state.currentJustified.epoch, state.finalized.epoch]).toEqual([justified, finalized])
  })

  test.each([
    [8, 2],
    [7, 0],
  ])('the votes of %d of 12 validators justify epoch %d', (voters, epoch) => {
    const store = new ScriptedStore()
    store.addEpoch('a', 'genesis', 2, range(0, voters))
    expect(store.stateAt(3).currentJustified.epoch).toBe(epoch)
  })

  test('an epoch whose first slot is empty has the last earlier block as its checkpoint', () => {
    const store = new ScriptedStore().add('a', 'genesis', 7).add('b', 'a', 9)
    store.add('c', 'b', 10, { attestations: [store.vote('b', 9, all)] })
    expect({ ...store.stateAt(3).currentJustified }).toEqual({ epoch: 2, root: 'a' })
  })

  test('a vote for another target is valid, but does not count', () => {
    const store = new ScriptedStore().add('a', 'genesis', 8)
    store.add('b', 'a', 9, { attestations: [store.vote('genesis', 8, all)] })
    expect(store.stateAt(3).currentJustified.epoch).toBe(0)
  })
})

describe('a block is invalid if it has', () => {
  const store = new ScriptedStore().add('a', 'genesis', 8).at(20)
  const vote = store.vote('a', 8, [0])
  const other = Checkpoint({ epoch: 1, root: 'a' })
  test.each([
    ['its parent’s slot', 8, []],
    ['a vote of its own slot', 9, [store.vote('a', 9, [0])]],
    ['a vote from two epochs before', 16, [vote]],
    ['a vote with another source', 9, [Attestation({ ...vote, source: other })]],
    [
      'a vote whose target is not of its slot’s epoch',
      9,
      [Attestation({ ...vote, target: other })],
    ],
  ])('%s', (_, slot, attestations) => {
    expect(store.offer('b', 'a', slot, { attestations })).toBe(false)
  })
})

describe('the inactivity leak', () => {
  /** Validators 0 to 5 are online. */
  function leaking(epochs: number): ScriptedStore {
    const store = new ScriptedStore({ inactivityPenaltyQuotient: 64 })
    for (let epoch = 1; epoch < epochs; epoch += 1)
      store.addEpoch(`${epoch}`, store.head, epoch, range(0, 6))
    return store
  }

  test('begins when the previous epoch is five past the finalised one, and grows quadratically', () => {
    const offline = [6, 7, 8].map((epoch) => leaking(epoch).stateAt(epoch).validators[6])
    expect(offline.map((one) => one?.inactivityScore)).toEqual([0, 4, 8])
    expect(offline.map((one) => (one?.balance ?? 0) / gweiPerEth)).toEqual([
      32,
      31.5,
      31.5 - 31 / 32,
    ])
    expect(offline.map((one) => (one?.effectiveBalance ?? 0) / gweiPerEth)).toEqual([32, 31, 30])
  })

  test('lowers the score of a validator that votes again by one per epoch', () => {
    const store = leaking(9)
    store.addEpoch('back', store.head, 9, range(1, 7))
    expect([10, 11].map((epoch) => store.stateAt(epoch).validators[6]?.inactivityScore)).toEqual([
      16, 15,
    ])
  })

  test('spares those who vote, ejects the others through a queue, and ends in finality', () => {
    const { validators, finalized } = leaking(24).stateAt(24)
    expect(validators[0]).toMatchObject({ balance: 32 * gweiPerEth, exitEpoch: undefined })
    expect(validators[6]).toMatchObject({ exitEpoch: 20, inactivityScore: 0 })
    expect(finalized.epoch).toBe(22)
  })
})

describe('slashing', () => {
  const base = new ScriptedStore().vote('genesis', 0, [0])
  const link = (source: number, target: number, head = 'a') =>
    Attestation({
      ...base,
      head,
      source: Checkpoint({ epoch: source, root: '' }),
      target: Checkpoint({ epoch: target, root: '' }),
    })

  test.each([
    ['two different votes for one epoch', link(0, 1), link(0, 1, 'b'), true],
    ['the same vote twice', link(0, 1), link(0, 1), false],
    ['a vote around another', link(0, 3), link(1, 2), true],
    ['two votes from one source', link(0, 3), link(0, 2), false],
    ['overlapping votes', link(0, 2), link(1, 3), false],
  ])('%s', (_, first, second, isSlashable) => {
    expect(isSlashableAttestationData(first, second)).toBe(isSlashable)
  })

  const evidence = AttesterSlashing({
    first: Attestation({ ...link(0, 1), validators: range(0, 6) }),
    second: Attestation({ ...link(0, 1, 'b'), validators: range(1, 7) }),
  })

  test('slashes those who signed both votes, and lets 128 ETH exit per epoch', () => {
    const store = new ScriptedStore().add('a', 'genesis', 1, { attesterSlashings: [evidence] })
    const { validators } = store.stateAt(0)
    expect(validators.slice(0, 7).map(({ exitEpoch }) => exitEpoch)).toEqual([
      undefined,
      5,
      5,
      5,
      5,
      6,
      undefined,
    ])
    expect(validators[1]).toMatchObject({
      slashed: true,
      balance: 32 * gweiPerEth * (1 - 1 / 4_096),
    })
  })

  test('evidence counts once, and a slashed validator can neither propose nor justify', () => {
    const store = new ScriptedStore()
      .add('a', 'genesis', 1, { attesterSlashings: [evidence] })
      .at(2)
    expect(store.offer('b', 'a', 2, { attesterSlashings: [evidence] })).toBe(false)
    expect(store.offer('b', 'a', 2, { proposer: 1 })).toBe(false)
    store.addEpoch('b', 'a', 2, all)
    expect(store.stateAt(3).currentJustified.epoch).toBe(0)
  })

  test.each([
    ['two blocks for one slot', { root: 'b' }, true],
    ['the same block', {}, false],
    ['blocks of two slots', { root: 'b', slot: 2 }, false],
    ['blocks of two proposers', { root: 'b', proposer: 4 }, false],
  ])('a proposer for %s', (_, change, isValid) => {
    const first = Header({ slot: 1, proposer: 3, root: 'a', signature: base.signature })
    const proposerSlashings = [ProposerSlashing({ first, second: Header({ ...first, ...change }) })]
    expect(new ScriptedStore().at(1).offer('a', 'genesis', 1, { proposerSlashings })).toBe(isValid)
  })
})
