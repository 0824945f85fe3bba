import type { AnyNode } from '../../model/machine.ts'
import type { ExploreOptions } from './options.ts'
import { type Setting, settingOf } from './setting.ts'

/**
 * The setting for a search that supports neither symmetry reduction nor partial-order reduction.
 * @throws RangeError if the options ask for either, or are invalid
 */
export function plainSettingOf<N extends AnyNode>(
  options: ExploreOptions<N>,
  isTrusted = false,
): Setting<N> {
  const setting = settingOf(options, isTrusted)
  if (setting.symmetry) throw new RangeError('symmetry reduction needs the breadth-first search')
  if (setting.reduction !== 'none') {
    throw new RangeError('partial-order reduction needs the breadth-first search')
  }
  return setting
}
