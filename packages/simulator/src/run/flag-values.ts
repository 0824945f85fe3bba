import { type SettingField, settingFrom, settings } from '@quorate/jobs/settings'
import { joinedList } from '@quorate/jobs/settings/normalize-settings'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { Scenario } from '../experiments/index.ts'
import { allFaults, randomFaultNames } from '../simulation/faults/fault-names.ts'

/** Settings that may also be written as their flags take them: `reads: '90%'`, `parameters: 'heartbeatMs=20'`. */
export type WithFlagValues<Settings> = {
  readonly [Name in keyof Settings]: Name extends 'parameters' | 'randomFaults'
    ? Settings[Name] | string | readonly string[]
    : Settings[Name] | string
}

const kindsWithoutText: readonly string[] = [
  'whole',
  'decimal',
  'switch',
  'shares',
  'texts',
  'parameters',
]

/**
 * Parses the texts that stand where a scenario has another type. Anything else is left for validation.
 * @throws UsageError that names the setting
 */
export function parseFlagValues<Given extends { readonly protocol: unknown }>(
  given: Given,
): Omit<Scenario, 'protocol'> & Pick<Given, 'protocol'> {
  if (typeof given !== 'object' || given === null) return given
  const entries = Object.entries(given).map(([name, value]) => [name, parseFlagValue(name, value)])
  return withRandomFaults(Object.fromEntries(entries))
}

/** A kind of random fault has no target or time. */
export function isFaultKind(fault: string): boolean {
  return fault === allFaults || Object.hasOwn(randomFaultNames, fault)
}

/** Among a scenario's `faults`, a program or a file may name kinds of random fault, as `--faults` does. */
export function withRandomFaults(given: Scenario): Scenario {
  const { faults, ...others } = given
  if (!Array.isArray(faults)) return given
  const kinds = faults.filter(isFaultKind)
  if (kinds.length === 0) return given
  if (given.randomFaults !== undefined)
    throw new UsageError('faults and randomFaults both name kinds of fault: give only one of them')
  const timed = faults.filter((fault) => !isFaultKind(fault))
  return {
    chaos: true,
    ...others,
    ...(timed.length > 0 && { faults: timed }),
    randomFaults: kinds.join(),
  }
}

/** Like `parseFlagValues`, for one setting. */
export function parseFlagValue(name: string, value: unknown): unknown {
  if (!Object.hasOwn(settings, name)) return value
  const field = name as SettingField
  const { kind } = settings[field]
  const texts: unknown[] = kind === 'parameters' && Array.isArray(value) ? value : [value]
  if (!kindsWithoutText.includes(kind) || !texts.every((text) => typeof text === 'string'))
    return joinedList(field, value)
  const add = (earlier: unknown, text: string) => settingFrom(field, text, name, earlier)
  return withUsageErrors(() => texts.reduce(add, undefined))
}
