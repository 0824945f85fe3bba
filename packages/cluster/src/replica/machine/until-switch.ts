import { BadRequestError } from '../../client/client-errors.ts'
import { CommandError, type OldCommand } from '../machine.ts'
import type { Stamp } from './current-command.ts'
import type { Entry } from './formats.ts'
import type { Version } from './versions.ts'

// How a release calls its commands while the cluster still runs an earlier version of the machine.

/** A call in the terms of the version that is running. */
export interface TranslatedCall {
  readonly name: string
  readonly operands: unknown[]
  /** Whether it has been converted, so that it must not run after the switch. */
  readonly isConverted: boolean
  /** @throws CommandError */
  resultOf(result: unknown): unknown
}

/**
 * @param later the versions after the running one, oldest first
 * @returns undefined if the caller must wait for the switch
 * @throws BadRequestError
 */
export function translate(
  later: readonly Version[],
  name: string,
  operands: unknown[],
): TranslatedCall | undefined {
  let call: TranslatedCall = { name, operands, isConverted: false, resultOf: unchanged }
  for (const { untilSwitch } of later.toReversed()) {
    const rule = untilSwitch.get(call.name)
    if (rule === 'wait') return undefined
    if (typeof rule === 'object') call = converted(call, rule)
  }
  return call
}

/** The entry for a call, which no version runs whose command takes other arguments. */
export function entryOf(
  { name, operands, isConverted }: TranslatedCall,
  running: Version,
  versions: readonly Version[],
  { timeMs, seed }: Required<Stamp>,
): Entry {
  const version = (isConverted ? running : (versions.at(-1) as Version)).number
  const entry = { name, arguments: operands, version, timeMs, seed }
  const first = running.number
  if (first === 1) return entry
  // Another caller's first command may begin the machine with an earlier version.
  const isSameEarlier = versions.every(
    ({ number, commands, untilSwitch }) =>
      number > first ||
      (commands.has(name) && (untilSwitch.get(name) ?? 'same arguments') === 'same arguments'),
  )
  return isSameEarlier ? { ...entry, first } : { ...entry, first, minVersion: first }
}

const unchanged = (result: unknown) => result

function converted(call: TranslatedCall, rule: OldCommand): TranslatedCall {
  const { name } = call
  let operands: unknown
  try {
    operands = rule.arguments ? rule.arguments(...call.operands) : call.operands
  } catch (cause) {
    const reason = `untilSwitch.${name}.arguments has thrown: ${(cause as Error)?.message}`
    throw new BadRequestError(`'${name}' was not done: ${reason}`, { cause })
  }
  if (!Array.isArray(operands))
    throw new BadRequestError(
      `untilSwitch.${name}.arguments must return an array with the old command's arguments`,
    )
  return {
    name: rule.command ?? name,
    operands,
    isConverted: true,
    resultOf: (result) => call.resultOf(convertedResult(name, rule, result)),
  }
}

function convertedResult(name: string, rule: OldCommand, result: unknown): unknown {
  try {
    return rule.result ? rule.result(result) : result
  } catch (cause) {
    const reason = `untilSwitch.${name}.result has thrown: ${(cause as Error)?.message}`
    throw new CommandError(`'${name}' was done, but ${reason}`, { cause })
  }
}
