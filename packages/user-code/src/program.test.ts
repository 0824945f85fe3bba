import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { buildId, sourcesHash } from './program.ts'
import { version } from './version.ts'

test('the build id consists of the version and a hash of the code', () => {
  expect(buildId()).toBe(`${version}+${sourcesHash()}`)
  expect(sourcesHash()).toMatch(/^[0-9a-f]{12}$/)
})

test('the hash depends on the code, but not on its tests', () => {
  const packages = temporaryFolder()
  const source = join(packages, 'protocols/src')
  mkdirSync(join(source, 'testing'), { recursive: true })
  mkdirSync(join(packages, 'protocol-checker/src'), { recursive: true })
  const write = (name: string, text: string) => writeFileSync(join(source, name), text)
  const hash = () => sourcesHash(pathToFileURL(`${packages}/`))
  write('quorum.ts', 'export const quorum = 2')
  const first = hash()
  write('quorum.test.ts', 'test()')
  write('testing/probe.ts', 'probe()')
  expect(hash()).toBe(first)
  write('quorum.ts', 'export const quorum = 1')
  expect(hash()).not.toBe(first)
  write('quorum.ts', 'export const quorum = 2')
  expect(hash()).toBe(first)
  write('../../protocol-checker/src/trial.ts', 'export const steps = 1')
  expect(hash()).not.toBe(first)
})
