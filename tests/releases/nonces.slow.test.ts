// Up to version 0.8, a final ` #N` of a scripted or drawn transaction was its nonce.

import { expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { scenarioOf, settingsOf } from '../../packages/lab/src/scenario-address.ts'
import { copyOf } from './testing/released-files.ts'

test.for([
  ['replay repeat.trace', 1, 'b214f810cdb16f4e'],
  ['replay leading-zeros.trace', 1, '4ba83223da6c5b2c'],
  ['run shrunk.yaml', 0, 'bde9a45ebb1f5c28'],
] as const)('%s gives the recorded run', async ([words, exitCode, traceHash]) => {
  const result = await quorateIn(copyOf('0.8.0/nonces'), ...words.split(' '), '--json')
  expect(result.exitCode, result.stderr).toBe(exitCode)
  expect(JSON.parse(result.stdout)).toMatchObject({ verdict: 'violated', traceHash })
})

test('a counterexample keeps its transaction', async () => {
  const result = await quorateIn(copyOf('0.8.0/nonces'), 'replay', 'counterexample.json')
  expect(result).toMatchObject({ exitCode: 1, stderr: '' })
  expect(result.stdout).toContain('block 33dfffa0 at height 1 has "ann buys seat" (nonce 1)')
})

test.for([
  ['&nonce-in-text', true],
  ['', false],
] as const)(
  'a link to the lab with %j gives the run of version 0.8: %s',
  async ([added, isSame]) => {
    const link = `protocol=./seats.js&request=submit%20bob@1s&request=submit%20bob%20%232@2s&for=10s${added}`
    const words = ['run', JSON.stringify(scenarioOf(settingsOf(link))), '--no-shrink', '--json']
    const { stdout } = await quorateIn(copyOf('0.8.0/nonces'), ...words)
    expect(JSON.parse(stdout).traceHash === 'b214f810cdb16f4e').toBe(isSame)
  },
)
