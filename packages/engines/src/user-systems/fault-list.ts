import { allFaults, randomFaultKinds } from '@quorate/core/simulator/faults/fault-names'
import { nemeses, type TestSettings } from '@quorate/core/user-systems/index'
import { commaSeparated, type OptionType, splitAtCommas } from '../input/option-types.ts'

type Nemeses = TestSettings['nemeses']

/**
 * The harness's kinds for these names of random faults; undefined for `all`.
 * @throws RangeError that says why a name does not apply to a program
 */
export function nemesesNamed(names: readonly string[], flag: string): Nemeses | undefined {
  return randomFaultKinds(names, 'harness', flag) as Nemeses | undefined
}

/**
 * What a list means to the search of a system, if it is spelled `nemeses` or `--nemesis`. In 0.6, partitions brought
 * resets with them, and tests that were written then rely on those resets to find their bugs.
 */
export function withImpliedResets(kinds: Nemeses): Nemeses {
  return kinds.includes('partition') && !kinds.includes('reset') ? [...kinds, 'reset'] : kinds
}

/** The names of random faults. The flag may be repeated. */
export const faultList: OptionType<readonly string[]> = {
  ...commaSeparated,
  parse: (list, flag, earlier = []) =>
    nemesesNamed([...earlier, ...splitAtCommas(list)], flag) ?? [allFaults],
  meaning: (names, flag) => nemesesNamed(names, flag)?.toSorted().join() ?? allFaults,
}

/** As an option of the library, the alias `nemesis` takes only the harness's own kinds. */
export const nemesisList = {
  ...faultList,
  shape: { type: 'array', items: { enum: nemeses } },
} as OptionType<Nemeses>
