import { fromHex, toHex } from '@quorate/primitives/hex'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { instructionAt } from './instructions.ts'
import { isShortestPush, pushOf, pushOfHeight } from './pushes.ts'

describe('pushes', () => {
  test.each([
    [0, '00'],
    [1, '51'],
    [16, '60'],
    [17, '0111'],
    [127, '017f'],
    [128, '028000'],
    [255, '02ff00'],
    [256, '020001'],
    [32_767, '02ff7f'],
    [32_768, '03008000'],
    [227_931, '035b7a03'],
    [830_000, '0330aa0c'],
    [16_777_215, '04ffffff00'],
  ])('the height %d is pushed as %s', (height, script) => {
    expect(toHex(pushOfHeight(height))).toBe(script)
  })

  test('pushed bytes can be read back', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 600 }), (bytes) => {
        const script = pushOf(bytes)
        const { data, end } = instructionAt(script, 0) ?? { data: -1, end: -1 }
        expect(script.slice(data, end)).toEqual(bytes)
        expect(end).toBe(script.length)
      }),
    )
    expect(() => pushOf(new Uint8Array(65_536))).toThrow('a push of 65536 bytes: at most 65535 fit')
  })

  test.each([
    [0x00, '', true],
    [0x4c, '', false],
    [0x01, '01', false],
    [0x01, '10', false],
    [0x01, '81', false],
    [0x01, '11', true],
    [0x4c, '11', false],
    [0x4b, '22'.repeat(75), true],
    [0x4c, '22'.repeat(76), true],
    [0x4d, '22'.repeat(76), false],
    [0x4d, '22'.repeat(256), true],
    [0x4e, '22'.repeat(256), false],
  ])('instruction %d is the minimal push of %s: %s', (opcode, data, shortest) => {
    expect(isShortestPush(opcode, fromHex(data))).toBe(shortest)
  })
})
