import { globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'

const docs = join(import.meta.dirname, '../../../../docs')
const read = (page: string) => readFileSync(join(docs, page), 'utf8')

const pages = globSync('**/*.md', {
  cwd: docs,
  exclude: ['book', 'introduction.md', 'sandbox.md', 'README.md'],
})

/** The pages that the index lists, each with the heading above it and the text of its link. */
const listed = new Map(
  read('README.md')
    .split(/^## /m)
    .flatMap((section) =>
      Array.from(section.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm), ([, name = '', page]) => [
        page,
        { group: section.slice(0, section.indexOf('\n')), name },
      ]),
    ),
)

const kebabCase = (name: string) => name.replace(/(?<=[a-z])(?=[A-Z])| /g, '-').toLowerCase()

test.for(pages)('%s has one name in its path, its title and the index', (page) => {
  const { group, name } = listed.get(page) ?? { group: 'not listed', name: 'not listed' }
  expect(/^# ([^:\n]+)/.exec(read(page))?.[1]).toBe(name)
  expect(kebabCase(name)).toBe(basename(page, '.md'))
  expect(group === 'General' ? '.' : kebabCase(group)).toBe(dirname(page))
})

test('only the book has hidden questions for the search', () => {
  expect(pages.filter((page) => read(page).includes('<!-- questions'))).toEqual([])
})
