import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { MachineFile } from './machine-file.ts'

const hashes = [{ commandsRun: 53, hash: 1_305_106_325, kind: 'agreed' }] as const

async function written() {
  const directory = temporaryDirectory()
  const file = new MachineFile(directory)
  file.members[1] = { 1: ['pay'] }
  file.saveHashes(hashes)
  await file.scrub()
  const path = `${directory}/machine.json`
  return { directory, file, path, bytes: readFileSync(path) }
}

test('every flipped bit is noticed, and so is a file that is cut short', async () => {
  const { directory, path, bytes } = await written()
  const flipped = [...bytes.keys()].flatMap((index) =>
    [0, 1, 2, 3, 4, 5, 6, 7].map((bit) => bytes.with(index, (bytes[index] as number) ^ (1 << bit))),
  )
  for (const damaged of [...flipped, bytes.subarray(0, 0), bytes.subarray(0, -2)]) {
    writeFileSync(path, damaged)
    const { damage, savedHashes } = new MachineFile(directory)
    expect([damage, savedHashes]).toEqual([`${path} is damaged`, []])
  }
})

test('a file of an earlier release opens, even with an outdated checksum, and gets a checksum', async () => {
  const { directory, path, bytes } = await written()
  const stored = JSON.parse(bytes.toString())
  for (const old of [{ hashes }, stored]) {
    writeFileSync(path, JSON.stringify({ ...old, members: {} }))
    const file = new MachineFile(directory)
    expect([file.damage, file.savedHashes, await file.scrub()]).toEqual([
      undefined,
      hashes,
      undefined,
    ])
    await file.close()
    expect(readFileSync(path, 'utf8')).toMatch(/"checksum":\d+}\n$/)
  }
})

test.each([
  ['damaged', (path: string) => writeFileSync(path, '{"members":{}}')],
  ['deleted', (path: string) => rmSync(path)],
])('a file that is %s while its replica runs is rewritten', async (_, harm) => {
  const { file, path, bytes } = await written()
  harm(path)
  expect(await file.scrub()).toBe(`${path} is damaged`)
  expect(await file.scrub()).toBeUndefined()
  expect(readFileSync(path)).toEqual(bytes)
})
