import { describe, expect, test, vi } from 'vitest'
import { Attestation, AttesterSlashing, Checkpoint } from './gasper.messages.ts'
import { range, ScriptedStore } from './testing/scripted-store.ts'

const all = range(0, 12)

/** Blocks a and b, both children of genesis. */
function forked(): ScriptedStore {
  return new ScriptedStore().add('a', 'genesis', 1).add('b', 'genesis', 2)
}

describe('LMD-GHOST', () => {
  test('breaks a tie by the greater root', () => {
    expect(forked().getHead()).toBe('b')
  })

  test('follows the heaviest subtree, not the longest chain or the heaviest leaf', () => {
    const store = forked().add('a1', 'a', 3).add('a2', 'a', 3).add('b1', 'b', 3).add('b2', 'b1', 4)
    store.cast('a1', 4, [0, 1])
    store.cast('a2', 4, [2, 3, 4])
    store.cast('b2', 4, [5, 6, 7, 8])
    expect(store.getHead()).toBe('a2')
  })

  test('replaces a validator’s vote only with one of a later epoch', () => {
    const store = forked()
    store.cast('a', 2, [0])
    store.cast('b', 3, [0])
    expect(store.getHead()).toBe('a')
    store.cast('b', 4, [0])
    expect(store.getHead()).toBe('b')
  })

  test('does not count a validator that has equivocated', () => {
    const store = forked()
    store.cast('a', 2, [0])
    const [first, second] = [store.vote('a', 2, [0]), store.vote('b', 2, [0])]
    expect(store.onAttesterSlashing(AttesterSlashing({ first, second: first }))).toBe(false)
    expect(store.getHead()).toBe('a')
    expect(store.onAttesterSlashing(AttesterSlashing({ first, second }))).toBe(true)
    expect(store.getHead()).toBe('b')
  })

  test('counts a vote from the next slot, and outside a block for two epochs', () => {
    const store = forked()
    const vote = store.vote('a', 2, [0])
    expect([2.9, 3, 7.9, 8].map((time) => store.at(time).onAttestation(vote, false))).toEqual([
      false,
      true,
      true,
      false,
    ])
    expect(store.onAttestation(vote, true)).toBe(true)
  })

  test.each([
    ['an unknown head', { head: 'c' }],
    ['a head of a later slot', { slot: 0 }],
    ['a target that is not the head’s checkpoint', { target: Checkpoint({ epoch: 0, root: 'a' }) }],
    ['a target of another epoch', { target: Checkpoint({ epoch: 1, root: 'a' }) }],
  ])('refuses a vote with %s', (_, change) => {
    const store = forked().at(5)
    expect(store.onAttestation(Attestation({ ...store.vote('a', 2, [0]), ...change }), false)).toBe(
      false,
    )
  })
})

describe('the proposer boost', () => {
  test.each([
    [1, 'a1'],
    [2, 'b'],
  ])('of 1.2 votes, which also lifts the ancestors, against %d leads to %s', (votes, head) => {
    const store = forked()
    store.cast('b', 2, range(0, votes))
    store.offer('a1', 'a', 3)
    expect(store.getHead()).toBe(head)
    expect(store.at(4).getHead()).toBe('b')
  })

  test('goes to the first block in the first third of its own slot', () => {
    const store = new ScriptedStore().at(2.33)
    for (const [id, slot] of [
      ['old', 1],
      ['first', 2],
      ['second', 2],
    ] as const)
      store.offer(id, 'genesis', slot)
    expect(store.proposerBoostRoot).toBe('first')
    store.at(3.34).offer('late', 'first', 3)
    expect(store.proposerBoostRoot).toBe('')
  })

  test('does not go to a block with another shuffling than the head', () => {
    const store = forked().add('b1', 'b', 4).at(8)
    store.offer('a1', 'a', 8)
    expect(store.proposerBoostRoot).toBe('')
    store.offer('b2', 'b', 8)
    expect(store.proposerBoostRoot).toBe('b2')
  })
})

describe('checkpoints', () => {
  test('an unrealised checkpoint takes effect when the next epoch begins', () => {
    const store = new ScriptedStore()
    store.addEpoch('a', 'genesis', 2, all)
    expect([11.9, 12].map((time) => store.at(time).justified.root)).toEqual(['genesis', 'a'])
  })

  test('it takes effect at once if its block is of an earlier epoch', () => {
    const store = new ScriptedStore().at(13)
    store.addEpoch('a', 'genesis', 2, all)
    expect(store.justified.root).toBe('a')
  })

  test('the head descends from the justified checkpoint, whatever the votes say', () => {
    const store = new ScriptedStore().add('z', 'genesis', 1)
    store.addEpoch('a', 'genesis', 2, all)
    store.cast('z', 10, all)
    expect([11, 12].map((time) => store.at(time).getHead())).toEqual(['z', 'a+'])
  })

  test('a leaf with an older source is viable until that is over two epochs old', () => {
    const store = new ScriptedStore()
    store.addEpoch('b', store.addEpoch('a', 'genesis', 2, all), 3, all)
    store.add('heavy', 'b', 14).cast('heavy', 14, all)
    expect([19, 20].map((time) => store.at(time).getHead())).toEqual(['heavy', 'b+'])
  })

  test('a slashing can take back an unrealised checkpoint, and leave no viable leaf', () => {
    const store = new ScriptedStore()
    const justifying = store.addEpoch('a', 'genesis', 2, range(0, 8))
    const evidence = AttesterSlashing({
      first: store.vote('a', 8, [0]),
      second: store.vote('genesis', 8, [0]),
    })
    store.add('slashing', justifying, 10, { attesterSlashings: [evidence] })
    expect(store.at(12).getHead()).toBe('a')
    expect(store.add('on the head', 'a', 12).getHead()).toBe('a')
    expect(store.add('before the slashing', justifying, 13).getHead()).toBe('before the slashing')
  })

  /** Checkpoint a, in slot 8, is final. */
  function finalised(): ScriptedStore {
    const store = new ScriptedStore().add('z', 'genesis', 1).add('y', 'genesis', 2)
    store.addEpoch('b', store.addEpoch('a', 'y', 2, all), 3, all)
    return store.at(16)
  }

  test.each([
    ['from the future', 'b+', 17, false],
    ['with an unknown parent', 'x', 16, false],
    ['that conflicts with the finalised checkpoint', 'z', 16, false],
    ['on the finalised checkpoint', 'a', 16, true],
  ])('a block %s', (_, parent, slot, isAccepted) => {
    expect(finalised().offer('new', parent, slot)).toBe(isAccepted)
  })

  test('pruning keeps the finalised checkpoint and its descendants', () => {
    const store = finalised()
    expect(
      store
        .prune()
        .map(({ id }) => id)
        .sort(),
    ).toEqual(['genesis', 'y', 'z'])
    expect([...store.blocks.keys()]).toEqual(['a', 'a+', 'b', 'b+'])
    expect([store.getHead(), ...store.leaves]).toEqual(['b+', 'b+'])
  })
})

describe('without finality', () => {
  /** Two branches from genesis, with a block in every slot. */
  function twoBranches(slots: number): ScriptedStore {
    const store = new ScriptedStore().add('a1', 'genesis', 1).add('b1', 'genesis', 1)
    for (let slot = 2; slot <= slots; slot += 1) {
      store.add(`a${slot}`, `a${slot - 1}`, slot).add(`b${slot}`, `b${slot - 1}`, slot)
      store.cast(`a${slot}`, slot, [0, 1])
    }
    return store
  }

  test('the search for the head does not visit the whole chain', () => {
    const store = twoBranches(400)
    const lookups = vi.spyOn(store.children, 'get')
    expect(store.getHead()).toBe('a400')
    expect(lookups.mock.calls.length).toBeLessThan(40)
  })

  test('votes for an old block of another branch still move the head', () => {
    const store = twoBranches(100)
    store.cast('b1', 100, [2, 3, 4])
    expect(store.getHead()).toBe('b100')
  })
})
