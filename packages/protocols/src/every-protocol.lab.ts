import type { DefinedProtocol } from '@quorate/protocol-api'

/**
 * `#every-protocol` under the `quorate-lab` condition (see package.json). The list starts empty and
 * `loaders` add to it, so that a browser downloads only the protocols that it runs.
 */
// oxlint-disable-next-line quorate/plain-state -- the catalogue, not the state of a node
export const everyProtocol: DefinedProtocol[] = []

type Module = { readonly [name: string]: DefinedProtocol }
type ViteMeta = ImportMeta & { glob(pattern: string): { [path: string]: () => Promise<Module> } }

/** Vite replaces the call of `glob` by a dynamic import of each file. */
export const loaders: ReadonlyMap<string, () => Promise<DefinedProtocol>> = new Map(
  Object.entries((import.meta as ViteMeta).glob('./*/*.declaration.ts')).map(([path, load]) => {
    const name = path.replace(/.*\/|\.declaration\.ts$/g, '')
    return [name, () => load().then((module) => add(module, name))]
  }),
)

function add(module: Module, name: string): DefinedProtocol {
  const protocol = Object.values(module).find((value) => value.name === name) as DefinedProtocol
  if (!everyProtocol.includes(protocol)) everyProtocol.push(protocol)
  return protocol
}
