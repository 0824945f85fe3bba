/** Whether this program runs from the sources of a checkout, not from its bundle. */
export const isCheckout = import.meta.url.endsWith('.ts')

/** The entry points of `quorate`, and the modules of a checkout that they lead to. */
const checkoutModules: ReadonlyMap<string, string> = new Map([
  ['', '@quorate/core'],
  ...['bitcoin', 'cluster', 'engines'].map((name) => [`/${name}`, `@quorate/${name}`] as const),
  ...[
    'causality',
    'checkers',
    'diagram',
    'machines',
    'model-checker',
    'protocols',
    'system',
    'transactions',
  ].map((name) => [`/${name}`, `@quorate/core/${name}`] as const),
])

/**
 * Redirects a user file's import of `quorate` to this program's own library; undefined for other imports.
 * So both use the same registry of protocols, and the file needs no installed package beside it.
 */
export function libraryName(specifier: string): string | undefined {
  const [found, part = ''] = /^(?:quorate|@quorate\/core)(\/.*)?$/.exec(specifier) ?? []
  if (found === undefined || !checkoutModules.has(part)) return undefined
  if (isCheckout) return checkoutModules.get(part)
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
