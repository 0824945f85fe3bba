import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeBlock, encodeHeader, mainnet, regtest } from '@quorate/core/bitcoin-rules'
import { describe, expect, test } from 'vitest'
import { quorate, quorateJson, temporaryFolder } from '../testing/command.ts'

function file(content: string | Uint8Array, name = 'chain'): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

const verify = (...words: string[]) => quorate('bitcoin', 'verify', ...words)
const hexadecimal = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

describe('quorate bitcoin verify', () => {
  test('identifies the chain, and reports that it is valid', async () => {
    const path = file(encodeBlock(mainnet.genesis))
    const { exitCode, stdout, stderr } = await verify(path)
    expect([exitCode, stderr]).toEqual([0, ''])
    expect(stdout).toContain(`${path}  1 block of mainnet, height 0\n✓ every rule holds\n`)
  })

  test('reports the first rule violation and its height', async () => {
    const header = encodeHeader(regtest.genesis.header)
    header[70] = 0
    const path = file(hexadecimal(header), 'header.txt')
    const { exitCode, stdout } = await verify(path, '--from', '7', '--network', 'mainnet')
    expect(exitCode).toBe(1)
    expect(stdout).toContain('× broken: block 7 breaks the rule target-range\n')
    expect(stdout).toContain('in Core   high-hash\n')
  })

  test('--json prints the same result as JSON', async () => {
    const path = file(`${hexadecimal(encodeBlock(regtest.genesis))}\n`)
    expect(await quorateJson('bitcoin', 'verify', path, '--scripts')).toMatchObject({
      schema: 'quorate.bitcoin-verify/1',
      network: 'regtest',
      verdict: 'held',
      kind: 'blocks',
      from: 0,
      total: 1,
      verified: 1,
      tip: { height: 0, id: regtest.genesis.id },
      work: '2',
      scriptsRun: true,
      coins: 0,
      satoshis: 0,
    })
  })

  test.each([
    ['no chain', ['README.md'], 'README.md: it holds neither headers of 80 bytes nor blocks'],
    ['a missing file', ['none'], "cannot read 'none': there is no such file or folder"],
    [
      'no height',
      ['README.md', '--from', '-1'],
      "--from is '-1': it must be a whole number from 0",
    ],
    ['no network', ['README.md', '--network', 'x'], "--network is 'x': it must be one of mainnet,"],
  ])('%s is refused in one line', async (_, words, line) => {
    const { exitCode, stdout, stderr } = await verify(...words)
    expect([exitCode, stdout]).toEqual([2, ''])
    expect(stderr).toMatch(/^quorate: [^\n]+\n$/)
    expect(stderr).toContain(line)
  })
})
