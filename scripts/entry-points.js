import { readFileSync } from 'node:fs'

const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))

/**
 * The entry points of the installed package, from its `exports`. This is plain JavaScript because bundle.js imports it.
 * Each has the specifier that users import, its file's name in the bundle, and its source file below `packages`.
 * @type {{ specifier: string, name: string, source: string }[]}
 */
export const entryPoints = Object.entries(manifest.exports).map(([path, { types }]) => ({
  specifier: `quorate${path.slice(1)}`,
  name: path === '.' ? 'index' : path.slice('./'.length),
  source: types.replace('./packages/cli/bundle/types/', '').replace(/\.d\.ts$/, '.ts'),
}))
