import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Block,
  encodeBlock,
  encodeHeader,
  mainnet,
  regtest,
  Transaction,
} from '@quorate/bitcoin-rules'
import { blockOf, coinbaseAt, input, mined } from '@quorate/bitcoin-rules/testing/sample-blocks'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { quorate, quorateJson } from '../testing/command.ts'

function file(content: string | Uint8Array, name = 'chain'): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

const verify = (...words: string[]) => quorate('bitcoin', 'verify', ...words)
const hexadecimal = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

/** A block at height 500, in which one payment spends an earlier block's output, and a second spends the first's. */
function blockWithPayments(lockingScript: Uint8Array): Uint8Array {
  const spending = (outpoint: string) =>
    new Transaction({
      version: 2,
      inputs: [input(outpoint)],
      outputs: [{ value: 1000, lockingScript }],
      lockTime: 0,
    })
  const first = spending(`${'ab'.repeat(32)}:0`)
  const coinbase = coinbaseAt(500, [{ value: 0, lockingScript }])
  const { header, transactions } = blockOf([coinbase, first, spending(`${first.id}:0`)], {
    previous: 'cd'.repeat(32),
    time: 1_700_000_000,
  })
  return encodeBlock(new Block(mined(header), transactions))
}

describe('the signatures of a block without its predecessors', () => {
  const [opTrue, opCheckSig] = [0x51, 0xac]
  const flags = ['--network', 'regtest']

  test('are checked where the file has the spent output, unless they are skipped', async () => {
    const path = file(blockWithPayments(Uint8Array.of(opTrue, opCheckSig)))
    const checked = await verify(path, ...flags)
    expect(checked.exitCode).toBe(1)
    expect(checked.stdout).toContain('× broken: block 500 breaks the rule script\n')
    expect(await quorateJson('bitcoin', 'verify', path, ...flags)).toMatchObject({
      scriptsRun: true,
    })
    const skipped = await verify(path, ...flags, '--no-scripts')
    expect(skipped.exitCode).toBe(0)
    expect(skipped.stdout).toContain('not checked: the signatures of 2 of 2 payments')
  })

  test('are counted in the headline where it has not', async () => {
    const path = file(blockWithPayments(Uint8Array.of(opTrue)))
    expect((await verify(path, ...flags)).stdout).toContain(
      '\n✓ no broken rule found; not checked: the signatures of 1 of 2 payments, the UTXO rules\n',
    )
    expect(await quorateJson('bitcoin', 'verify', path, ...flags)).toMatchObject({
      scriptsRun: false,
      payments: 2,
      scriptsChecked: 1,
    })
  })
})

describe('quorate bitcoin verify', () => {
  test('asks for the network instead of blaming a block of regtest', async () => {
    const { exitCode, stderr } = await verify(file(blockWithPayments(Uint8Array.of(0x51))))
    expect(exitCode).toBe(2)
    expect(stderr).toMatch(/may belong to regtest.*: name its network with --network\n$/)
  })

  test('says in the headline that a block does not connect to the chain', async () => {
    const blocks = [encodeBlock(regtest.genesis), blockWithPayments(Uint8Array.of(0x51))]
    const { stdout } = await verify(file(blocks.map(hexadecimal).join('\n')))
    expect(stdout).toContain(
      '✓ no broken rule found; not checked: the links of 1 block outside the chain',
    )
  })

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
    expect(stdout).toContain('in Core     high-hash\n')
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
