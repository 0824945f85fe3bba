import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { dependenciesOf } from './packages.ts'

const packages = join(import.meta.dirname, '../packages')
const names = readdirSync(packages)

function importedBy(name: string): string[] {
  return dependenciesOf(join(packages, name))
    .map((one) => (one === 'quorate' ? 'public-api' : one.replace('@quorate/', '')))
    .filter((one) => names.includes(one))
}

test.each(names)('%s does not depend on itself through other packages', (name) => {
  const reached = new Set(importedBy(name))
  for (const other of reached) for (const next of importedBy(other)) reached.add(next)
  expect([...reached]).not.toContain(name)
})

test.each(names)('%s has at most 55,000 lines of source, and a README', (name) => {
  const cwd = join(packages, name)
  const files = globSync('src/**/*.{ts,tsx,c,h,py}', {
    cwd,
    exclude: ['**/*.test.*', '**/testing/**'],
  })
  const lines = files.map((file) => readFileSync(join(cwd, file), 'utf8').split('\n').length - 1)
  expect(lines.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(55_000)
  expect(readdirSync(cwd)).toContain('README.md')
})
