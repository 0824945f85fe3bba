import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { entryPoints } from '../entry-points.js'
import { cachedApiPages } from '../reference/cached-api-pages.ts'

/** `snapshot.slow.test.ts` keeps this file up to date. */
const snapshot = readFileSync(new URL('public-api.txt', import.meta.url), 'utf8')
const pages = await cachedApiPages()

/** These imports also tell knip that the public names are used, although our own code may not need them. */
const modules = {
  quorate: await import('../../packages/public-api/src/index.ts'),
  'quorate/bitcoin': await import('../../packages/public-api/src/bitcoin.ts'),
  'quorate/causality': await import('../../packages/public-api/src/causality.ts'),
  'quorate/checkers': await import('../../packages/public-api/src/checkers.ts'),
  'quorate/cluster': await import('../../packages/public-api/src/cluster.ts'),
  'quorate/diagram': await import('../../packages/public-api/src/diagram.ts'),
  'quorate/engines': await import('../../packages/public-api/src/engines.ts'),
  'quorate/machines': await import('../../packages/public-api/src/machines.ts'),
  'quorate/model-checker': await import('../../packages/public-api/src/model-checker.ts'),
  'quorate/protocols': await import('../../packages/public-api/src/protocols.ts'),
  'quorate/system': await import('../../packages/public-api/src/system.ts'),
  'quorate/transactions': await import('../../packages/public-api/src/transactions.ts'),
}

/** The page `quorate.cluster.md` belongs to `quorate/cluster`. The pages without an entry point are parts of `quorate`. */
function specifierOf(page: string): string {
  const specifier = page.replace(/\.md$/, '').replace('.', '/')
  return entryPoints.some((entry) => entry.specifier === specifier) ? specifier : 'quorate'
}

test.for(entryPoints)('$specifier exports exactly what its API pages show', ({ specifier }) => {
  const [, list = ''] =
    new RegExp(`^module '${specifier}' \\{\\n([^}]*)\\}`, 'm').exec(snapshot) ?? []
  const documented = Object.entries(pages)
    .filter(([page]) => specifierOf(page) === specifier)
    .flatMap(([, text]) => text.match(/(?<=^### (?:`abstract` )?)\w+/gm) ?? [])
  expect(documented).not.toEqual([])
  expect(new Set(list.match(/\w+$/gm))).toEqual(new Set(documented))
  expect(documented).toEqual(expect.arrayContaining(Object.keys(Reflect.get(modules, specifier))))
})

test('no API page shows anything deprecated', () => {
  expect(Object.keys(pages).filter((page) => /\bDeprecated\b/.test(pages[page] ?? ''))).toEqual([])
})
