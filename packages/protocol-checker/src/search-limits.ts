import type { Bounds, ExploreOptions } from '@quorate/model-checker'

/** Bounds at which a search ends, even if there are more states. */
export type SearchLimits = Pick<Bounds, 'depth' | 'states'>

/** The limits that are given among other options. */
export function limitsOf({
  depth,
  states,
}: { readonly [K in keyof SearchLimits]: number | undefined }): SearchLimits {
  return { ...(depth !== undefined && { depth }), ...(states !== undefined && { states }) }
}

/** The same options, with these bounds. */
export function limited(options: ExploreOptions, limits: SearchLimits): ExploreOptions {
  return { ...options, bounds: { ...options.bounds, ...limits } }
}
