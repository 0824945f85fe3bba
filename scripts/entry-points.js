import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The paths that the installed package does not export. The second is the workspace's older name for `./system`. */
const workspacePaths = ['./*', './maelstrom/system']

/**
 * The `exports` of a package, without those that only a checkout has. This is plain JavaScript because
 * bundle.js imports it.
 * @param {string} folder the folder of the package
 * @returns {{ path: string, source: string }[]} each subpath, such as `./model`, and its source file
 */
export function entryPointsOf(folder) {
  const { exports = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  return Object.entries(exports)
    .filter(([path]) => !path.endsWith('/testing') && !workspacePaths.includes(path))
    .map(([path, target]) => ({ path, source: target['quorate-source'] }))
}
