import type { AnyNode } from '../../model/machine.ts'
import type { ExploreOptions } from './options.ts'
import { type Setting, settingOf } from './setting.ts'

/**
 * The setting of a search without reductions: it takes no nodes for each other, and leaves out no order
 * of events.
 * @throws RangeError where one of these is asked for, and for options that make no world
 */
export function plainSettingOf<N extends AnyNode>(options: ExploreOptions<N>): Setting<N> {
  const setting = settingOf(options)
  if (setting.symmetry) throw new RangeError('symmetry is for the breadth-first search alone')
  if (setting.reduction !== 'none') {
    throw new RangeError('partial order reduction is for the breadth-first search alone')
  }
  return setting
}
