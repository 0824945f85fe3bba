import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { entryPoints } from './entry-points.js'

const root = fileURLToPath(new URL('..', import.meta.url))

/** The specifier of an import of one of our own files. */
const ownImport = /(?<=(?:\bfrom |\bimport[ (])['"])(?:\.\.?|@quorate)\/[^'"]+/g

/**
 * Writes the published declarations: the files that the entry points lead to, without the members that are marked as
 * internal. The packages lie side by side, and import each other by relative paths.
 * @param {string} folder where to write them
 * @param {string[]} flags further flags for tsc
 */
export function writeDeclarations(folder, flags = []) {
  const emitted = mkdtempSync(join(tmpdir(), 'quorate-declarations-'))
  try {
    emitDeclarations(emitted, flags)
    const reached = new Set(entryPoints.map(({ source }) => source))
    for (const source of reached) {
      const file = source.replace(/\.ts$/, '.d.ts')
      const text = readFileSync(join(emitted, file), 'utf8').replace(ownImport, (specifier) => {
        const imported = sourceOf(specifier, source)
        reached.add(imported)
        const path = posix.relative(posix.dirname(source), imported).replace(/\.ts$/, '.js')
        return path.startsWith('../') ? path : `./${path}`
      })
      mkdirSync(dirname(join(folder, file)), { recursive: true })
      writeFileSync(join(folder, file), text)
    }
  } finally {
    rmSync(emitted, { recursive: true })
  }
}

function emitDeclarations(folder, flags) {
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const project = join(root, 'packages/public-api/tsconfig.declarations.json')
  // `npm run typecheck` checks these files, and the check takes two thirds of the time.
  const words = [tsc, '-p', project, '--outDir', folder, '--noCheck', ...flags]
  const { status, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  if (status !== 0) throw new Error(`tsc could not emit the declarations:\n${stdout}`)
}

/** The source file that an import leads to. Like `importer`, its path is relative to `packages`. */
function sourceOf(specifier, importer) {
  if (specifier.startsWith('.'))
    return posix.join(posix.dirname(importer), specifier).replace(/\.js$/, '.ts')
  const [, name, path] = /^@quorate\/([\w-]+)(.*)/.exec(specifier)
  const { exports } = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'))
  return posix.join(name, exports[`.${path}`] ?? `src${path}.ts`)
}
