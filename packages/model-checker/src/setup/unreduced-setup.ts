import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploreOptions } from './options.ts'
import { type SearchSetup, searchSetupOf } from './search-setup.ts'

/**
 * The setup for a search that supports neither symmetry reduction nor partial-order reduction.
 * @throws RangeError if the options ask for either, or are invalid
 */
export function unreducedSetupOf<N extends AnyNode>(
  options: ExploreOptions<N>,
  isTrusted = false,
): SearchSetup<N> {
  const setup = searchSetupOf(options, isTrusted)
  if (setup.symmetry) throw new RangeError('symmetry reduction needs the breadth-first search')
  if (setup.reduction !== 'none') {
    throw new RangeError('partial-order reduction needs the breadth-first search')
  }
  return setup
}
