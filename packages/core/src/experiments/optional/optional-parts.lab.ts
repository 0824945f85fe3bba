// `#optional-parts` under the `quorate-lab` condition (see package.json).

type Parts = typeof import('./parts.ts')

let parts: Parts | undefined

class PartsNotLoadedError extends Error {
  override readonly name = 'PartsNotLoadedError'
}

/** @throws PartsNotLoadedError until `loadParts` has finished */
export function optionalParts(): Parts {
  if (!parts) throw new PartsNotLoadedError('this run needs loadOptionalParts() first')
  return parts
}

export async function loadParts(): Promise<void> {
  parts = await import('./parts.ts')
}
