// Three chains with a state, and ten mistakes in them that were chosen before any search ran.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { engines } from '../../../packages/cli/src/testing/bundled-engines.ts'
import { temporaryFolder } from '../../../packages/operating-system/src/testing/temporary-folder.ts'

/** It replaces one text of a chain's file by another. */
type Mistake = { readonly [field in 'chain' | 'name' | 'from' | 'to']: string }

const pathOf = (file: string) => join(import.meta.dirname, file)
const mistakes: Mistake[] = JSON.parse(readFileSync(pathOf('mistakes.json'), 'utf8'))

test.each(mistakes)('a default check finds $name in $chain', async ({ chain, from, to }) => {
  const parts = readFileSync(pathOf(`${chain}.mjs`), 'utf8').split(from)
  expect(parts).toHaveLength(2)
  const file = join(temporaryFolder(), `${chain}.mjs`)
  writeFileSync(file, parts.join(to))
  expect((await engines.check(file)).verdict).toBe('violated')
})

test.each(['auction', 'staking', 'utxo'])('the correct %s holds', async (chain) => {
  const { verdict, because } = await engines.check(pathOf(`${chain}.mjs`))
  expect(verdict, because).toBe('held')
})
