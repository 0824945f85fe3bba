import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  type GeneralsMessage,
  type Message,
  opposite,
  orders,
  SignedGenerals,
  signedText,
} from './byzantine-generals.ts'
import { type Lie, Lockstep } from './testing/lockstep.ts'

type Written = Message<'written'>

function createLockstep(nodes: number, m: number, traitors: readonly number[] = [], lie?: Lie) {
  return new Lockstep(SignedGenerals, { nodes, m, traitors, ...(lie && { lie }) })
}

/** Builds the order, signed by these generals in turn. */
function signed(
  { generals }: Lockstep<SignedGenerals>,
  order: Written['order'],
  names: readonly number[],
): Written {
  let chain: Written['chain'] = []
  for (const name of names) {
    const signature = generals[name]?.host.sign(signedText(order, chain)) as Uint8Array
    chain = [...chain, { signer: name, signature }]
  }
  return { kind: 'written', order, chain }
}

describe('SM(m)', () => {
  test('with a loyal commander sends one message per lieutenant, and each relays it once', () => {
    const { sent, obeyed } = createLockstep(5, 3).run('attack')
    expect(sent).toHaveLength(4 + 4 * 3)
    expect(obeyed).toEqual(['attack', 'attack', 'attack', 'attack'])
  })

  test('satisfies IC1 among three when the commander signs two orders (figure 5)', () => {
    const lockstep = createLockstep(3, 1)
    const [, one, two] = lockstep.generals
    one?.receive(0, signed(lockstep, 'attack', [0]))
    two?.receive(0, signed(lockstep, 'retreat', [0]))
    lockstep.run(undefined)
    expect(one?.seen).toEqual(new Set(['attack', 'retreat']))
    expect(lockstep.obeyed).toEqual(['retreat', 'retreat'])
  })

  test('satisfies IC1 and IC2 whatever traitors relay, and whatever the commander signs', () => {
    fc.assert(
      fc.property(
        fc.subarray([0, 1, 2, 3, 4], { maxLength: 3 }),
        fc.constantFrom(...orders),
        fc.array(fc.constantFrom('same', 'other', 'nothing'), { minLength: 1, maxLength: 20 }),
        (traitors, order, list) => {
          let next = 0
          const lockstep: Lockstep<SignedGenerals> = createLockstep(
            5,
            3,
            traitors,
            ({ from, message }) => {
              const choice = list[next++ % list.length]
              if (choice === 'nothing') return undefined
              const isOther = choice === 'other' && from === 0
              return isOther ? signed(lockstep, opposite(order), [0]) : message
            },
          )
          const { obeyed } = lockstep.run(order)
          const same = new Set(obeyed).size <= 1
          return same && (traitors.includes(0) || obeyed.every((obey) => obey === order))
        },
      ),
      { numRuns: 300 },
    )
  })
})

describe('a lieutenant accepts', () => {
  const lockstep = createLockstep(5, 3)
  const genuine = signed(lockstep, 'attack', [0, 2])
  const [commander, second] = genuine.chain as [Written['chain'][0], Written['chain'][0]]
  const shown = (message: GeneralsMessage, from: number, rounds = 0): boolean => {
    const lieutenant = createLockstep(5, 3).generals[1] as SignedGenerals
    for (let round = 0; round < rounds; round += 1) lieutenant.timeout('round')
    lieutenant.receive(from, message)
    return lieutenant.seen.has('attack')
  }

  test('an order signed by every general that relayed it', () => {
    expect(shown(genuine, 2)).toBe(true)
  })

  test.each<[string, Written, number]>([
    ['nobody has signed', { ...genuine, chain: [] }, 2],
    ['the commander has not signed', signed(lockstep, 'attack', [2]), 2],
    ['the sender has not signed', genuine, 3],
    ['somebody has signed twice', signed(lockstep, 'attack', [0, 2, 2]), 2],
    ['the lieutenant has signed itself', signed(lockstep, 'attack', [0, 1, 2]), 2],
    [
      'the commander signed a different order',
      { ...genuine, chain: signed(lockstep, 'retreat', [0, 2]).chain },
      2,
    ],
    [
      'a signer has no valid signature',
      { ...genuine, chain: [{ ...commander, signer: 0, signature: second.signature }, second] },
      2,
    ],
    ['the signatures are swapped', { ...genuine, chain: [second, commander] }, 0],
  ])('no order if %s', (_, message, from) => {
    expect(shown(message, from)).toBe(false)
  })

  test('an order with two signatures only until round 2 ends', () => {
    expect(shown(genuine, 2, 2)).toBe(true)
    expect(shown(genuine, 2, 3)).toBe(false)
    expect(shown(signed(lockstep, 'attack', [0, 2, 3]), 3, 3)).toBe(true)
  })
})
