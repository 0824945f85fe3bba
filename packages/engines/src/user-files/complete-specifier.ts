import { statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/**
 * Completes a relative import as TypeScript does: `./log` may mean `./log.ts`, `./log.js` or `./log/index.ts`, and
 * `./log.js` may mean `./log.ts`. Any other specifier is returned as it is.
 * @param parent the URL of the importing file
 */
export function completeSpecifier(specifier: string, parent: string): string {
  if (!/^\.\.?(\/|$)/.test(specifier) || !parent.startsWith('file:')) return specifier
  const folder = specifier.replace(/\/?$/, '/')
  const files = /(^|\/)\.{0,2}$/.test(specifier)
    ? []
    : [specifier, specifier.replace(/\.([cm]?)js$/, '.$1ts'), `${specifier}.ts`, `${specifier}.js`]
  const candidates = [...files, `${folder}index.ts`, `${folder}index.js`]
  return candidates.find((candidate) => isFile(new URL(candidate, parent))) ?? specifier
}

function isFile(url: URL): boolean {
  try {
    return statSync(fileURLToPath(url)).isFile()
  } catch {
    return false
  }
}
