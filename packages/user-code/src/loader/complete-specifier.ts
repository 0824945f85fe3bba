import { statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'

/**
 * Completes an import as TypeScript does: `./log` may mean `./log.ts`, `./log.js` or `./log/index.ts`, and
 * `./log.js` may mean `./log.ts`. Absolute paths and `file:` URLs are completed in the same way. A file in a package,
 * such as `lodash/uniq`, gets its extension too.
 * @param parent the URL of the importing file
 */
export function completeSpecifier(specifier: string, parent: string, exists = isFile): string {
  if (!parent.startsWith('file:')) return specifier
  const isPath = isRelative(specifier) || /^(file:|\/)/.test(specifier)
  if (!isPath) return completePackagePath(specifier, parent)
  const folder = specifier.replace(/\/?$/, '/')
  const files = /(^|\/)\.{0,2}$/.test(specifier)
    ? []
    : [specifier, specifier.replace(/\.([cm]?)js$/, '.$1ts'), `${specifier}.ts`, `${specifier}.js`]
  const candidates = [...files, `${folder}index.ts`, `${folder}index.js`]
  return candidates.find((candidate) => exists(pathOf(candidate, parent))) ?? specifier
}

/** The file that an import of this absolute path would load, if there is one. */
export function completedFile(path: string): string | undefined {
  const url = pathToFileURL(path).href
  const completed = pathOf(completeSpecifier(url, url), url)
  return isFile(completed) ? completed : undefined
}

export function isRelative(specifier: string): boolean {
  return /^\.\.?(\/|$)/.test(specifier)
}

/** The path that a relative specifier names. It is empty if the specifier is no valid URL. */
export function pathOf(specifier: string, parent: string): string {
  try {
    return fileURLToPath(new URL(specifier, parent))
  } catch {
    return ''
  }
}

function completePackagePath(specifier: string, parent: string): string {
  if (!/^(@[\w.-]+\/)?\w[\w.-]*\/.*(?<!\.[cm]?js|\.json)$/.test(specifier)) return specifier
  const { resolve } = createRequire(parent)
  const resolved = (name: string) => {
    try {
      return resolve(name)
    } catch {
      return undefined
    }
  }
  // Unlike `import`, `require` tries these endings by itself.
  const path = resolved(specifier)
  const candidates = [`${specifier}.js`, `${specifier}/index.js`]
  return (path && candidates.find((candidate) => resolved(candidate) === path)) || specifier
}

export function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false
  } catch {
    return false
  }
}
