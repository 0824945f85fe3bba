import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { retiredWordsIn } from './retired-words.ts'

const root = join(import.meta.dirname, '..')

test.each([
  ['const usualPort = 1', 'usual'],
  ['readonly #mostBytes: number', 'most'],
  ['// One liar is tolerated.', 'liar'],
  ['function openHttpDoor() {}', 'door'],
  ['const timerPlace = 0', 'place'],
])('%s has a retired word', (line, word) => {
  expect(retiredWordsIn(`\n${line}`)).toEqual([
    { line: 2, message: expect.stringContaining(`"${word}" is retired`) },
  ])
})

test.each([
  'It is usually replaced in place, as usual, by the most recent one.',
  'const discarded = resilience.maximumFaulty(nodes)',
])('%s has no retired word', (text) => {
  expect(retiredWordsIn(text)).toEqual([])
})

test('the docs have no retired words, except in the changelog', () => {
  const pages = globSync(['*.md', 'deploy/*.md', 'docs/**/*.md', 'packages/*/{,src/*/}README.md'], {
    cwd: root,
    exclude: ['CHANGELOG.md', 'docs/reference/{commands,define-protocol}.md'],
  })
  const found = pages.flatMap((page) =>
    retiredWordsIn(readFileSync(join(root, page), 'utf8')).map(
      ({ line, message }) => `${page}:${line}: ${message}`,
    ),
  )
  expect(pages).toContain('README.md')
  expect(found).toEqual([])
})
