import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

/**
 * Writes the files that a CommonJS project needs beside each entry point of the bundle.
 *
 * The `.cjs` file is for Jest, which cannot require an ES module. Elsewhere it returns the ES module itself, so a
 * program has one instance of the library however it loads it.
 *
 * The `.d.ts` file is for TypeScript 5 with `"module": "commonjs"`, which reads `typesVersions` instead of `exports`.
 * @param {string} root the folder of the package
 * @param {string} bundle the folder of the bundle
 */
export function writeCommonJsEntryPoints(root, bundle) {
  const sandbox = join(bundle, 'jest-sandbox.cjs')
  copyFileSync(join(root, 'packages/public-api/src/jest-sandbox.cjs'), sandbox)
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  for (const entry of Object.values(exports)) {
    const esModule = join(root, entry.default)
    const folder = dirname(esModule)
    const types = join(root, entry.types.replace(/\.d\.ts$/, '.js'))
    writeFileSync(esModule.replace(/\.js$/, '.d.ts'), `export * from ${specifier(folder, types)}\n`)
    // `quorate/cluster` has none: outside the sandbox, `testMachine` could not replace the clock that a machine reads.
    if (entry.node === undefined) continue
    // Bundlers follow only a `require` whose argument is a literal.
    const code = `const { isInSandbox, requireOutside } = require(${specifier(folder, sandbox)})
module.exports = isInSandbox ? requireOutside(${specifier(bundle, esModule)}) : require(${specifier(folder, esModule)})
`
    writeFileSync(join(root, entry.node.require), code)
  }
}

/** A string literal with the relative path from a folder to a file. */
function specifier(folder, file) {
  return JSON.stringify(`./${relative(folder, file).replaceAll('\\', '/')}`)
}
