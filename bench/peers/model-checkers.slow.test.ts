import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { type Model, paxosWithBug, quorate, smallCommit, spin, tlc } from './model-checkers.ts'
import { Missing } from './programs.ts'

const hasSpin = ['spin', 'gcc', 'time'].every(
  (program) => spawnSync(program, ['-V']).error === undefined,
)

const small = (file: string, parameters: Model['parameters']) => ({
  file,
  parameters,
  hashBits: 20,
})

test.runIf(hasSpin).each([
  [smallCommit, 'held, 296319 states'],
  [paxosWithBug, 'violated'],
  [small('held-out-disk', { TIMEOUTS: 2, CRASHES: 1 }), 'held, 86713 states'],
  [small('held-out-ordered', { REQUESTS: 4 }), 'held, 144766 states'],
])('Quorate and Spin agree on the model $file (needs Spin)', { tags: 'long' }, (model, answer) => {
  const answers = [quorate(model), spin(model)].map((side) => side.measure().answer)
  expect(answers).toEqual([answer, answer])
})

test('TLC is left out unless its jar is named', () => {
  expect(() => tlc('Commit', undefined)).toThrow(Missing)
})
