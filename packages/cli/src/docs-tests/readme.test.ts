import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8')

/** The output that the README shows after a command. It ends with `...`. */
function excerptAfter(command: string): string {
  const readme = read('README.md')
  return /```text\n(.*?)\.\.\.\n```/s.exec(readme.slice(readme.indexOf(command)))?.[1] ?? 'missing'
}

// The tests of these pages compare them with the real output. service-pages.slow.test.ts runs the store's commands.
test.for([
  ['npm start', 'docs/design/compare.md'],
  ['npx quorate test', 'docs/test/node-server.md'],
] as const)('the output after `%s` is part of that in %s', ([command, page]) => {
  expect(read(page)).toContain(excerptAfter(command))
})
