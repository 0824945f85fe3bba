import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'

// The site's own check follows the links between its pages, with their anchors. It sees neither of these kinds.

const root = join(import.meta.dirname, '..')
const read = (path: string) => readFileSync(join(root, path), 'utf8')
const filesLike = (...patterns: string[]) =>
  globSync(patterns, { cwd: root, exclude: ['**/node_modules', '**/dist', '**/*.test.ts'] })

test('every relative link in a page leads to a file of the repository', () => {
  const pages = filesLike(
    '*.md',
    '{bench,deploy,docs,scripts}/**/*.md',
    'packages/*/{,src/**/}*.md',
  )
  const broken = pages.flatMap((page) =>
    Array.from(
      read(page)
        .replace(/^```.*?^```|`[^`\n]+`/gms, '')
        .matchAll(/\]\((?!\w+:)([^)#\s]+)/g),
      ([, target = '']) => target,
    )
      .filter((target) => !existsSync(join(root, dirname(page), target)))
      .map((target) => `${page} links to ${target}`),
  )
  expect(pages).toContain('docs/README.md')
  expect(broken).toEqual([])
})

test('every page that a message or a comment names exists', () => {
  const named = filesLike('{packages/*/src,bench,examples,lint,scripts}/**/*.ts').flatMap(
    (file) => read(file).match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? [],
  )
  expect(named).toContain('docs/reference/files.md')
  expect(named.filter((page) => !existsSync(join(root, page)))).toEqual([])
})
