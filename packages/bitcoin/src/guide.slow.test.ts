import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { methods } from './rpc/methods/index.ts'
import { missingClients } from './testing/installed-client.ts'

const guide = readFileSync(new URL('../../../docs/test/bitcoin-wallet.md', import.meta.url), 'utf8')
const libraries = ['bitcoinjs-lib', 'ecpair', 'tiny-secp256k1']
const missing = missingClients(...libraries)

/** A reader's project with these libraries, where `quorate/bitcoin` leads to the sources. */
function project(): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-wallet-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const quorate = join(folder, 'node_modules/quorate')
  mkdirSync(quorate, { recursive: true })
  writeFileSync(join(quorate, 'package.json'), '{ "exports": { "./bitcoin": "./src/index.ts" } }')
  symlinkSync(import.meta.dirname, join(quorate, 'src'), 'junction')
  for (const name of libraries) {
    symlinkSync(
      join(import.meta.dirname, '../clients/node_modules', name),
      join(folder, 'node_modules', name),
      'junction',
    )
  }
  return folder
}

test.skipIf(missing !== '')(
  `the wallet test is twenty lines long, and passes as printed${missing}`,
  async () => {
    const [, code = ''] = /^```js\n(.*?)\n```/ms.exec(guide) ?? []
    expect(code.split('\n').length).toBeLessThanOrEqual(20)
    const cwd = project()
    writeFileSync(join(cwd, 'wallet.test.mjs'), code)
    const words = ['--test', 'wallet.test.mjs']
    expect((await promisify(execFile)(process.execPath, words, { cwd })).stdout).toContain('pass 1')
  },
)

test('the guide lists exactly the JSON-RPC methods', () => {
  const [table = ''] = /^\| area \| methods.*?\n\n/ms.exec(guide) ?? []
  expect(table.match(/(?<=`)\w+(?=`)/g)?.toSorted()).toEqual(Object.keys(methods).sort())
})
