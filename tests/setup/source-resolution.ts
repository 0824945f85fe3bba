/**
 * Makes a test file load the product's sources faster. Node.js otherwise spends almost half of that time on resolution:
 * for each import, it looks at the disk and parses the `exports` of the package again.
 */
import { registerHooks } from 'node:module'

const packages = new URL('../../packages/', import.meta.url).href

/** Files in `testing` may stand in for a user's files, which the product's own hooks must resolve. */
const isSource = (url: string) =>
  url.startsWith(packages) &&
  /^[\w-]+\/src\/(?!.*\btesting\/)[\w./-]+\.ts$/.test(url.slice(packages.length))

/** The sources that names such as `@quorate/protocol-api` have led to. */
const sourcesByName = new Map<string, string>()

registerHooks({
  resolve(specifier, context, nextResolve) {
    const { parentURL = '' } = context
    if (!isSource(parentURL)) return nextResolve(specifier, context)
    const url = specifier.startsWith('.')
      ? new URL(specifier, parentURL).href
      : sourcesByName.get(specifier)
    if (url !== undefined && isSource(url))
      return { url, format: 'module-typescript', shortCircuit: true }
    const resolved = nextResolve(specifier, context)
    if (specifier.startsWith('@quorate/')) sourcesByName.set(specifier, resolved.url)
    return resolved
  },
})
