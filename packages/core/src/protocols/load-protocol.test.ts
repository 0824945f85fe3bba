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
