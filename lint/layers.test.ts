import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { layersOf, layerViolation } from './layers.ts'

const packages = join(import.meta.dirname, '../packages')

test.each(readdirSync(packages))(
  'the layers of %s list only existing paths, without duplicates',
  (name) => {
    const root = join(packages, name)
    const paths = Object.entries(layersOf(root)).flatMap(([folder, layers]) =>
      layers.flat(2).map((entry) => join(root, folder, entry)),
    )
    expect(paths.filter((path) => !existsSync(path))).toEqual([])
    expect(new Set(paths).size).toBe(paths.length)
  },
)

const layers = {
  src: [['model', 'clock.ts'], ['checkers', 'search'], ['protocols']],
  'src/search': [['tables'], [['node', 'steps'], 'world']],
}

test.each([
  ['src/protocols/raft/raft.ts', '../../model/index.ts'],
  ['src/checkers/agreement.ts', '../clock.ts'],
  ['src/model/schema/hash.ts', '../hex.ts'],
  ['src/search/node/draws.ts', '../tables/bit-set.ts'],
  ['src/search/node/draws.ts', '../steps/step.ts'],
  ['src/search/index.ts', './node/draws.ts'],
  ['src/index.ts', './protocols/index.ts'],
  ['src/model/profiles.ts', '../../data/network.json'],
])('%s may import %s', (file, source) => {
  expect(layerViolation(layers, file, source)).toBeUndefined()
})

test.each([
  ['src/checkers/agreement.ts', '../protocols/index.ts', 'may import only model, clock.ts'],
  ['src/checkers/agreement.ts', '../search/index.ts', 'may not import search'],
  ['src/model/hash.ts', '../index.ts', 'may import nothing'],
  ['src/search/tables/bit-set.ts', '../node/draws.ts', 'src/search/tables may not import node'],
  ['src/search/node/draws.ts', '../world/bounds.ts', 'may not import world'],
  ['src/new/thing.ts', '../model/index.ts', 'src/new is in no layer'],
])('%s may not import %s', (file, source, message) => {
  expect(layerViolation(layers, file, source)).toContain(message)
})
