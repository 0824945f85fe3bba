import { fromHex, toHex } from '@quorate/primitives/hex'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { instructionAt, instructionsOf, isPushOnly, withoutInstruction } from './instructions.ts'

describe('instructions', () => {
  test.each(['05', '4c', '4c01', '4d0100', '4d01', '4e01000000', '4effffffff00'])(
    'the script %s is truncated',
    (script) => {
      expect(instructionAt(fromHex(script), 0)).toBeUndefined()
    },
  )

  test.each([
    ['4c0107', 2, 3],
    ['4d010007', 3, 4],
    ['4e0100000007', 5, 6],
    ['ac', 1, 1],
    ['60', 1, 1],
  ])('the first instruction of %s pushes from %d to %d', (script, data, end) => {
    expect(instructionAt(fromHex(script), 0)).toMatchObject({ data, end })
  })

  test('arbitrary bytes are parsed without gaps', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (script) => {
        let offset = 0
        for (const { opcode, end } of instructionsOf(script)) {
          expect(opcode).toBe(script[offset])
          offset = end
        }
        expect(offset === script.length).toBe(
          instructionAt(script, offset) !== undefined || offset >= script.length,
        )
      }),
    )
  })

  test.each([
    ['', true],
    ['00510111', true],
    ['50', true],
    ['61', false],
    ['05aa', false],
  ])('%s is push-only: %s', (script, expected) => {
    expect(isPushOnly(fromHex(script))).toBe(expected)
  })
})

describe('removing an instruction', () => {
  // The vectors of Bitcoin Core's script_FindAndDelete test.
  test.each([
    ['5152', '', '5152'],
    ['515253', '52', '5153'],
    ['535153535453', '53', '5154'],
    ['0302ff03', '0302ff03', ''],
    ['0302ff030302ff03', '0302ff03', ''],
    ['0302ff030302ff03', '02', '0302ff030302ff03'],
    ['0302ff030302ff03', 'ff', '0302ff030302ff03'],
    ['0302ff030302ff03', '03', '02ff0302ff03'],
    ['02feed5169', 'feed51', '02feed5169'],
    ['02feed5169', '02feed51', '69'],
    ['516902feed5169', 'feed51', '516902feed5169'],
    ['516902feed5169', '02feed51', '516969'],
    ['00005151', '0051', '0051'],
    ['000051005151', '0051', '0051'],
    ['0003feed', '03feed', '00'],
    ['0003feed', '00', '03feed'],
  ])('%s without %s is %s', (script, removed, left) => {
    expect(toHex(withoutInstruction(fromHex(script), fromHex(removed)))).toBe(left)
  })

  test('returns the same object if there is nothing to remove', () => {
    const script = fromHex('5152ac05aa')
    expect(withoutInstruction(script, fromHex('ab'))).toBe(script)
  })
})
