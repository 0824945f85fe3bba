/**
 * The lint rule for the layers of each package: a folder may import only from the layers below its own.
 * A package's `layers.json` lists them from the bottom up, for `src` and for any subfolder that has layers
 * too. A file that is in no layer is on top of them all, so no folder may import it. A list inside a layer names
 * folders that may import each other.
 */
import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import type { Plugin, Rule } from '@oxlint/plugins'
import { checkImports } from './imports.ts'

type Layer = readonly (string | readonly string[])[]

/** For each folder of a package, such as `src`: the names in each of its layers. */
export type Layers = { readonly [folder: string]: readonly Layer[] }

const layersByPackage = new Map<string, Layers>()

/** @param root the folder of a package */
export function layersOf(root: string): Layers {
  const file = `${root}/layers.json`
  const layers =
    layersByPackage.get(root) ?? (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {})
  layersByPackage.set(root, layers)
  return layers
}

/**
 * Why a file may not import another one; undefined if it may.
 * @param file its path within the package
 * @param source the path that it imports, relative to the file
 */
export function layerViolation(layers: Layers, file: string, source: string): string | undefined {
  const target = posix.join(posix.dirname(file), source)
  for (const [folder, list] of Object.entries(layers)) {
    const from = entryIn(folder, file)
    const to = entryIn(folder, target)
    if (from === undefined || to === undefined || from === to) continue
    const layer = list.findIndex((names) => names.flat().includes(from))
    if (layer < 0) {
      if (`${folder}/${from}` === file) continue
      return `${folder}/${from} is in no layer: add it to layers.json.`
    }
    const below = list.slice(0, layer).flat(2)
    const group = list[layer]?.find((names) => typeof names !== 'string' && names.includes(from))
    if (below.includes(to) || group?.includes(to)) continue
    const allowed = below.length === 0 ? 'nothing' : `only ${below.join(', ')}`
    return `${folder}/${from} may not import ${to}. In ${folder} it may import ${allowed}: see layers.json.`
  }
  return undefined
}

/** The name of the subfolder or file of `folder` that `path` is in; undefined if it is outside. */
function entryIn(folder: string, path: string): string | undefined {
  return path.startsWith(`${folder}/`) ? path.slice(folder.length + 1).split('/')[0] : undefined
}

const onlyFromBelow: Rule = {
  meta: { type: 'problem' },
  create: (context) =>
    checkImports(context, (root, file, source) =>
      source.startsWith('.') ? layerViolation(layersOf(root), file, source) : undefined,
    ),
}

const plugin: Plugin = { meta: { name: 'layers' }, rules: { 'only-from-below': onlyFromBelow } }

export default plugin
