import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { JobOptions } from '../job.ts'

/** The type and range of each option. The compiler finds an option that has none. */
export type OptionShapes<Options> = { readonly [Name in keyof Options]-?: JsonShape }

export const jobOptionShapes: OptionShapes<JobOptions> = {
  signal: { type: 'object' },
  onProgress: { type: 'function' },
  onNotice: { type: 'function' },
  callLimit: { type: 'string' },
}

/**
 * Validates the options of a library function, so that a test cannot pass because a misspelt one was ignored.
 * @returns the options without those that are undefined, which would otherwise replace their defaults
 * @throws UsageError that names an unknown option, or one with a wrong type or value
 */
export function validOptions<Options extends object>(
  given: Options,
  shapes: NoInfer<OptionShapes<Options>>,
): Options {
  const options = Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  )
  const shape = { type: 'object', properties: shapes, additionalProperties: false } as const
  withUsageErrors(() => checkShape(options, shape, 'the options object'))
  return options as Options
}
