import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { complaint, explorerRooms, floors } from './floors.ts'

const repository = new URL('..', import.meta.url)
const architecture = readFileSync(new URL('ARCHITECTURE.md', repository), 'utf8')

/** The folders in a folder of the core, without those that have nothing but tests, which may import everything. */
function foldersOf(path: string): string[] {
  const entries = readdirSync(new URL(`packages/core/src/${path}`, repository), {
    withFileTypes: true,
  })
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  return folders.filter((name) => name !== 'conformance' && name !== 'testing').sort()
}

test('every folder of the core is on one floor, and so is every room of the explorer', () => {
  expect(floors.flat().sort()).toEqual(foldersOf('.'))
  expect([...explorerRooms].sort()).toEqual(foldersOf('explorer'))
})

test('ARCHITECTURE.md shows the same floors, the highest first', () => {
  const [, picture = ''] =
    /### The floors of the core[^`]*```text\n(.*?)```/s.exec(architecture) ?? []
  const shown = picture.trimEnd().split('\n')
  // Names of folders, then two spaces or more, then what the floor is for.
  const names = shown.map((line) => line.split(/ {2,}/)[0]?.split(', ').sort())
  expect(names).toEqual(floors.map((floor) => [...floor].sort()).reverse())
})

test('ARCHITECTURE.md lists the rooms of the explorer in their order', () => {
  const [, table = ''] = /\n\| room \|.*?\n.*?\n(.*?)\n\n/s.exec(architecture) ?? []
  expect(table.split('\n').map((row) => /`(.*?)`/.exec(row)?.[1])).toEqual(explorerRooms)
})

test('the message about a forbidden import says what is allowed', () => {
  expect(complaint('checkers/agreement.ts', '../protocols/index.ts')).toBe(
    'checkers/ may not import protocols/. Of the folders beside it, it may import only model, machines, shrinking: see "The floors of the core" in ARCHITECTURE.md.',
  )
  expect(complaint('model/schema/hash.ts', '../../simulator/world.ts')).toMatch(
    'may import none of them',
  )
  expect(complaint('model-checker/node/draws.ts', '../search/judge.ts')).toMatch(
    /^explorer\/node\/ may not import explorer\/search\/\..* only tables: see "The rooms of the explorer"/,
  )
  expect(complaint('model-checker/search/judge.ts', '../node/draws.ts')).toBeUndefined()
  expect(complaint('model-checker/index.ts', './search/judge.ts')).toBeUndefined()
  expect(complaint('model/schema/hash.ts', '../hex.ts')).toBeUndefined()
  expect(complaint('index.ts', './experiments/index.ts')).toBeUndefined()
  expect(complaint('simulator/network/profiles.ts', '../../../data/network.json')).toBeUndefined()
})
