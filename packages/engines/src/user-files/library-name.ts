/** Whether this program runs from the sources of a checkout, not from its bundle. */
export const isCheckout = import.meta.url.endsWith('.ts')

/**
 * Redirects a user file's import of `quorate` to this program's own library; undefined for other imports.
 * So both use the same registry of protocols, and the file needs no installed package beside it.
 */
export function libraryName(specifier: string): string | undefined {
  const [found, part = ''] = /^(?:quorate|@quorate\/core)(\/.*)?$/.exec(specifier) ?? []
  if (found === undefined) return undefined
  if (isCheckout)
    return /^\/(engines|cluster)$/.test(part) ? `@quorate${part}` : `@quorate/core${part}`
  // The modules of a bundle lie in one folder, each under its name in the package.
  return new URL(part === '' ? 'index.js' : `.${part}.js`, import.meta.url).href
}

const libraryFolders = isCheckout ? ['../', '../../../core/', '../../../cluster/'] : ['./']

export function isLibraryFile({ href, pathname }: URL): boolean {
  // The TypeScript files in a bundle are examples.
  if (!isCheckout && pathname.endsWith('.ts')) return false
  return libraryFolders.some((folder) => href.startsWith(new URL(folder, import.meta.url).href))
}

/** The URL of the module that adds the loader to a whole program. */
export const programPreload = new URL(
  `program-preload.${isCheckout ? 'ts' : 'js'}`,
  import.meta.url,
).href
