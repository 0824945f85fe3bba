import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { quorate, spin, tlc } from './model-checkers.ts'
import { Missing } from './programs.ts'

const hasSpin = ['spin', 'gcc', 'time'].every(
  (program) => spawnSync(program, ['-V']).error === undefined,
)

test.runIf(hasSpin).each([
  ['commit', 'held, 296319 states'],
  ['synod', 'violated'],
] as const)(
  'Quorate and Spin agree on the model %s (needs Spin)',
  { tags: 'long' },
  (model, answer) => {
    const answers = [quorate(model), spin(model, 'all')].map((side) => side.measure().answer)
    expect(answers).toEqual([answer, answer])
  },
)

test('TLC is left out unless its jar is named', () => {
  expect(() => tlc('commit', undefined)).toThrow(Missing)
})
