// Up to version 0.8, a final ` #N` of a scripted or drawn transaction was its nonce.

import { expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { fragmentOf, scenarioOf, settingsOf } from '../../packages/lab/src/scenario-address.ts'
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

const link = 'protocol=./seats.js&request=submit%20bob@1s&request=submit%20bob%20%232@2s&for=10s'

test('a link to the lab gives the same run, also after the lab has written it anew', async () => {
  const scenario = JSON.stringify(scenarioOf(settingsOf(fragmentOf(settingsOf(link)))))
  const words = ['run', scenario, '--no-shrink', '--json']
  const { stdout } = await quorateIn(copyOf('0.8.0/nonces'), ...words)
  expect(JSON.parse(stdout)).toMatchObject({ traceHash: 'b214f810cdb16f4e' })
})

test('a new link is not read as one of version 0.8', () => {
  const settings = [['request', 'submit seat #7 at 0@1s']] as const
  expect(settingsOf(fragmentOf(settings))).toEqual(settings)
  expect(settingsOf('request=submit a %235@1s&request=submit%232 a %235@2s')).toHaveLength(2)
})
