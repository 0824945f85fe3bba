import { BadRequestError } from '../../client/client-errors.ts'
import { CommandError, type OldCommand } from '../machine.ts'
import type { Stamp } from './current-command.ts'
import type { CommandEntry } from './formats.ts'
import type { Version } from './versions.ts'

// How a release calls its commands while the cluster still runs an earlier version of the machine.

/** A call in the terms of the version that is running. */
export interface TranslatedCall {
  readonly name: string
  readonly operands: unknown[]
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
  const original: TranslatedCall = { name, operands, resultOf: unchanged }
  if (later.length === 0) return original
  const { conversions, oldName } = resolveCommand(later, name)
  // Arguments that cannot be converted are refused at once, even if the call would have to wait.
  const call = conversions.reduce(converted, original)
  return oldName === undefined ? undefined : call
}

/**
 * Follows a command of the newest version back through the `untilSwitch` rules, without running any of them.
 * @returns the rules to apply, newest first, and the name in the running version, unless a call must wait for the switch
 */
export function resolveCommand(
  later: readonly Version[],
  name: string,
): { readonly conversions: readonly OldCommand[]; readonly oldName?: string } {
  const conversions: OldCommand[] = []
  let oldName = name
  for (const { untilSwitch } of later.toReversed()) {
    const rule = untilSwitch.get(oldName)
    if (rule === 'wait') return { conversions }
    if (typeof rule === 'object') {
      conversions.push(rule)
      oldName = rule.command ?? oldName
    }
  }
  return { conversions, oldName }
}

/**
 * The entry for a call. Only the running version may apply it, because only that version is known to have the command
 * on every member. If the switch overtakes the entry, it is refused, and the caller translates the call again.
 */
export function entryOf(
  { name, operands }: TranslatedCall,
  { number: version }: Version,
  { timeMs, seed }: Required<Stamp>,
  fingerprint?: number,
): CommandEntry {
  const entry = { name, arguments: operands, version, timeMs, seed, fingerprint }
  // Another caller's first command may begin the machine with an earlier version.
  return version === 1 ? entry : { ...entry, first: version, minVersion: version }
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
