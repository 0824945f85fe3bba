import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateIn, temporaryFolder } from '../testing/command.ts'

const chains = join(import.meta.dirname, '../../../../bench/bugs/chains')

function check(file: string, ...flags: string[]) {
  const folder = temporaryFolder()
  copyFileSync(join(chains, file), join(folder, file))
  return quorateIn(folder, 'check', `./${file}`, '--threads', '1', ...flags)
}

test.each([
  ['aura.ts', /violated: .*finalised block/],
  ['clique.ts', /violated: .*chain growth/],
])('the deep search finds the bug of %s in derived worlds', async (file, verdict) => {
  const { exitCode, stdout } = await check(file, '--search', 'deep')
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(verdict)])
})

test.each(['clique.ts --param fixed=1', 'proof-of-work.ts'])('%s holds', async (words) => {
  const [file, ...flags] = words.split(' ')
  expect((await check(file as string, ...flags, '--steps', '300000')).exitCode).toBe(0)
})
