/** Whether this program runs from the sources of a checkout, not from its bundle. */
export const isCheckout = import.meta.url.endsWith('.ts')

/** The entry points of `quorate`, by the names of their modules. */
const entryPoints = new Map([
  ['quorate', 'index'],
  ...[
    'bitcoin',
    'causality',
    'checkers',
    'cluster',
    'diagram',
    'engines',
    'machines',
    'model-checker',
    'protocols',
    'system',
    'transactions',
  ].map((name) => [`quorate/${name}`, name] as const),
])

/**
 * The URL of this program's own library for a user file's import of `quorate`; undefined for other imports.
 * So both use the same registry of protocols, and the file needs no installed package beside it.
 */
export function libraryName(specifier: string): string | undefined {
  const name = entryPoints.get(specifier)
  // The modules of a bundle lie in one folder.
  const path = isCheckout ? `../../../public-api/src/${name}.ts` : `${name}.js`
  return name && new URL(path, import.meta.url).href
}

/** The folder of all packages in a checkout, or else the folder of the bundle. */
const libraryFolder = new URL(isCheckout ? '../../../' : './', import.meta.url).href

export function isLibraryFile({ href, pathname }: URL): boolean {
  if (!href.startsWith(libraryFolder)) return false
  // The templates of `quorate new` are users' files. A bundle has no other TypeScript.
  return isCheckout ? !href.startsWith(`${libraryFolder}cli/`) : !pathname.endsWith('.ts')
}

/** The URL of the module that adds the loader to a whole program. */
export const programPreload = new URL(
  `program-preload.${isCheckout ? 'ts' : 'js'}`,
  import.meta.url,
).href
