import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { cachedApiPages } from '../reference/cached-api-pages.ts'

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8')

/** The names that each entry point exports, from the snapshot that `snapshot.test.ts` keeps up to date. */
const modules = Array.from(
  read('public-api.txt').matchAll(/^module '(.+)' \{\n([^}]*)\}/gm),
  ([, specifier = '', names = '']) => ({ specifier, names: names.match(/\w+$/gm) ?? [] }),
)

/** The names that have a heading in the reference. */
const documented = new Set(
  Object.values(await cachedApiPages()).flatMap((page) => page.match(/(?<=^### ~*)\w+/gm) ?? []),
)

/** Each line has an entry point, and the names that it exported without documentation in version 0.3.0. */
const released = new Map(
  read('undocumented-exports.txt')
    .split('\n')
    .map((line) => line.split(' '))
    .map(([specifier, ...names]) => [specifier, names]),
)

test('every export is in the reference, unless it was released without', () => {
  const undocumented = modules.flatMap(({ specifier, names }) =>
    names
      .filter((name) => !documented.has(name) && !released.get(specifier)?.includes(name))
      .map((name) => `${specifier} ${name}`),
  )
  expect(modules.length).toBeGreaterThan(30)
  expect(undocumented, 'document these, or import them by the path of their file').toEqual([])
})

test('every undocumented export of a release is still there', () => {
  for (const [specifier, names] of released) {
    const current = modules.find((one) => one.specifier === specifier)?.names ?? []
    expect(current, specifier).toEqual(expect.arrayContaining(names))
  }
})
