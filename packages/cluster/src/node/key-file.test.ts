import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ensureNodeKey, nodeKeyPath } from '../network/node-keys.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { KeyFile } from './key-file.ts'

function flipBit(path: string, offset: number): void {
  const bytes = readFileSync(path)
  writeFileSync(path, bytes.with(offset, (bytes[offset] as number) ^ 1))
}

test('a running node rewrites its key after a flipped bit in any byte, or its deletion', () => {
  const directory = temporaryDirectory()
  const path = nodeKeyPath(directory)
  const reports: string[] = []
  const file = new KeyFile(directory, true, (damaged) => reports.push(damaged))
  const pem = readFileSync(path, 'utf8')
  for (let offset = 0; offset <= pem.length; offset++) {
    if (offset < pem.length) flipBit(path, offset)
    else rmSync(path)
    file.scrub()
    expect(readFileSync(path, 'utf8')).toBe(pem)
  }
  expect(reports).toHaveLength(pem.length + 1)

  rmSync(path)
  const newKey = ensureNodeKey(directory)
  file.scrub()
  expect(ensureNodeKey(directory)).toBe(newKey)
})

test('a flipped bit that gives another valid key is found at the next start', () => {
  const directory = temporaryDirectory()
  const path = nodeKeyPath(directory)
  ensureNodeKey(directory)
  const pem = readFileSync(path, 'utf8')
  writeFileSync(path, `${pem.slice(0, 70)}${pem[70] === 'B' ? 'C' : 'B'}${pem.slice(71)}`)
  const reports: string[] = []
  new KeyFile(directory, false, (damaged) => reports.push(damaged)).scrub()
  expect(reports).toEqual([path])
})

test('a damaged key that peers know is not replaced, and the message has the remedy', () => {
  const directory = temporaryDirectory()
  ensureNodeKey(directory)
  flipBit(nodeKeyPath(directory), 3)
  expect(() => new KeyFile(directory, true, () => {})).toThrow('put back a copy of it')
})

test('a node whose cluster uses no keys repairs its key, when it starts and while it runs', async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  const path = nodeKeyPath(nodes.directory(0))
  await nodes.startAll()
  flipBit(path, 3)
  await nodes.at(0).scrub()
  await nodes.stop(0)
  flipBit(path, 3)
  await nodes.startAll()
  expect(nodes.storageEvents).toEqual([
    { kind: 'damaged', path },
    { kind: 'damaged', path },
  ])
})
