import { commaSeparated, type OptionType, splitAtCommas } from '@quorate/jobs/input/option-types'
import { allFaults, randomFaultKinds } from '@quorate/simulator/simulation/faults/fault-names'
import { type FaultKind, faultKinds } from '../index.ts'

/**
 * The harness's kinds for these names of random faults; undefined for `all`.
 * @throws RangeError that says why a name does not apply to a program
 */
export function faultKindsNamed(
  names: readonly string[],
  flag: string,
): readonly FaultKind[] | undefined {
  return randomFaultKinds(names, 'harness', flag) as FaultKind[] | undefined
}

/** The names of random faults. The flag may be repeated. */
export const faultList: OptionType<readonly string[]> = {
  ...commaSeparated,
  parse: (list, flag, earlier = []) =>
    faultKindsNamed([...earlier, ...splitAtCommas(list)], flag) ?? [allFaults],
  meaning: (names, flag) => faultKindsNamed(names, flag)?.toSorted().join() ?? allFaults,
}

/** As an option of the library, the alias `nemesis` takes only the harness's own kinds. */
export const faultKindList = {
  ...faultList,
  shape: { type: 'array', items: { enum: faultKinds } },
} as OptionType<readonly FaultKind[]>
