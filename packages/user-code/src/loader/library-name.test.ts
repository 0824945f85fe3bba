import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { libraryName } from './library-name.ts'

const manifest = JSON.parse(
  readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8'),
)

test.for(Object.keys(manifest.exports))('the entry point %s leads to its source', (path) => {
  const url = new URL(libraryName(`quorate${path.slice(1)}`) ?? '')
  expect(url.href).toContain(`/public-api/src/${path.slice(2) || 'index'}.ts`)
  expect(existsSync(url)).toBe(true)
})

test.for(['quorate/model', 'quorate/main', 'quorate/model/schema', 'quorate/', 'quorated'])(
  '%s is no part of the library',
  (specifier) => expect(libraryName(specifier)).toBeUndefined(),
)
