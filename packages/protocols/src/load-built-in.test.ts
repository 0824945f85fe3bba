import { globSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { catalogue, loadProtocol, protocolNames } from './index.ts'

test('every protocol of the catalogue can be loaded separately', async () => {
  expect(protocolNames).toEqual(catalogue.map(({ name }) => name))
  const loaded = await Promise.all(protocolNames.map((name) => loadProtocol(name)))
  expect(loaded).toEqual(catalogue)
  expect(await loadProtocol('raft+vote-not-persisted')).toBe(await loadProtocol('raft'))
})

test('the error for an unknown name lists the known ones', async () => {
  await expect(loadProtocol('rafd')).rejects.toThrow(
    /^unknown protocol 'rafd': the protocols are .*nakamoto.*raft/,
  )
})

test('each protocol has a file of its name, by which the lab finds it', () => {
  const files = globSync('*/*.declaration.ts', { cwd: import.meta.dirname })
  expect(files.map((file) => basename(file, '.declaration.ts')).sort()).toEqual(
    protocolNames.toSorted(),
  )
})
