/**
 * The lint rule for the layers of packages/core, called floors: a folder may import only from floors
 * below its own. The folders of the explorer, called rooms, have floors too. ARCHITECTURE.md shows the
 * same floors, and a test compares the two.
 */
import { posix } from 'node:path'
import type { ESTree, Plugin, Rule } from '@oxlint/plugins'

/** The folders of packages/core/src, from the bottom to the top. */
export const floors: readonly (readonly string[])[] = [
  ['model'],
  ['machines', 'shrinking'],
  ['checkers'],
  ['own-protocols'],
  ['protocols', 'settings', 'simulator'],
  ['causality', 'explorer'],
  ['experiments'],
  ['diagram', 'film', 'flp'],
]

/** The rooms of packages/core/src/explorer, each a floor of its own. */
export const explorerRooms: readonly string[] = [
  'tables',
  'node',
  'world',
  'symmetry',
  'setup',
  'models',
  'states',
  'partial-order',
  'fingerprints',
  'search',
  'liveness',
  'counterexample',
]

/**
 * The folders whose subfolders have floors: their path in packages/core/src, and the heading in
 * ARCHITECTURE.md that shows the floors.
 */
const buildings = [
  { path: '', floors, heading: 'The floors of the core' },
  {
    path: 'model-checker/',
    floors: explorerRooms.map((room) => [room]),
    heading: 'The rooms of the explorer',
  },
] as const

/** The path of a file within packages/core/src: `model/hex.ts`. Undefined if it is elsewhere. */
function placeInCore(file: string): string | undefined {
  return /.*packages\/core\/src\/(.+)$/.exec(file.replaceAll('\\', '/'))?.[1]
}

/**
 * Why a file may not import another one; undefined if it may.
 * @param place the path of the file within packages/core/src
 * @param source the path that it imports, relative to the file
 */
export function complaint(place: string, source: string): string | undefined {
  const target = posix.join(posix.dirname(place), source)
  for (const { path, floors, heading } of buildings) {
    const from = folderIn(path, place)
    const to = folderIn(path, target)
    if (from === undefined || to === undefined || from === to) continue
    const floor = floors.findIndex((folders) => folders.includes(from))
    if (floor < 0) {
      return `${path}${from}/ is on no floor: give it one in lint/floors.ts and in ARCHITECTURE.md.`
    }
    const below = floors.slice(0, floor).flat()
    if (below.includes(to)) continue
    const allowed = below.length === 0 ? 'none of them' : `only ${below.join(', ')}`
    return `${path}${from}/ may not import ${path}${to}/. Of the folders beside it, it may import ${allowed}: see "${heading}" in ARCHITECTURE.md.`
  }
  return undefined
}

/** The subfolder of `path` that contains the file; undefined if none does. */
function folderIn(path: string, file: string): string | undefined {
  if (!file.startsWith(path) || file.startsWith('..')) return undefined
  const [folder, ...rest] = file.slice(path.length).split('/')
  return rest.length === 0 ? undefined : folder
}

const onlyFromBelow: Rule = {
  meta: { type: 'problem' },
  create(context) {
    const place = placeInCore(context.filename)
    const check = (source: ESTree.Node | null) => {
      if (place === undefined || source?.type !== 'Literal') return
      if (typeof source.value !== 'string' || !source.value.startsWith('.')) return
      const message = complaint(place, source.value)
      if (message !== undefined) context.report({ node: source, message })
    }
    return {
      ImportDeclaration: ({ source }) => check(source),
      ExportNamedDeclaration: ({ source }) => check(source),
      ExportAllDeclaration: ({ source }) => check(source),
      ImportExpression: ({ source }) => check(source),
      TSImportType: ({ source }) => check(source),
    }
  },
}

const plugin: Plugin = { meta: { name: 'floors' }, rules: { 'only-from-below': onlyFromBelow } }

export default plugin
