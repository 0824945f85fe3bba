import { BadRequestError } from '../../client/client-errors.ts'

/**
 * This replica's state has diverged. Either it differs from the state of a majority, or the replica ran the same
 * commands again and reached a different state than the first time.
 */
export class DivergedError extends Error {
  override readonly name = 'DivergedError'
}

/** Validates the option `onDivergence`, and supplies its default. @throws BadRequestError */
export function parseOnDivergence(option: unknown = 'stop'): 'stop' | 'warn' {
  if (option === 'stop' || option === 'warn') return option
  throw new BadRequestError("onDivergence must be 'stop' or 'warn'")
}
