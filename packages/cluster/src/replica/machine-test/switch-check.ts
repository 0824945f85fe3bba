import { withoutPauses } from '@quorate/state-machines/pieces'
import type { Trial } from '../machine/absent-properties.ts'
import { CommandContext, runAsCommand, type Stamp } from '../machine/current-command.ts'
import { tryingMigration } from '../machine/migration-trial.ts'
import { type TranslatedCall, translate } from '../machine/until-switch.ts'
import type { Version } from '../machine/versions.ts'
import { copyOf } from '../values/read-only.ts'
import { isEqual, show } from './compared-values.ts'

/** A call that a release with `next` makes while `running` still runs. */
export interface EarlyCall {
  readonly running: Version
  readonly next: Version
  readonly state: object
  readonly call: Pick<TranslatedCall, 'name' | 'operands'>
  readonly stamp: Stamp
}

/**
 * A caller cannot know whether its command runs just before the switch or just after it, so both must do the same.
 * The new command may do more, to parts of the state that the old one leaves alone.
 * @throws Error
 */
export function checkAcrossSwitch({ running, next, state, call, stamp }: EarlyCall): void {
  const { name, operands } = call
  const isConverted = typeof next.untilSwitch.get(name) === 'object'
  if (!(isConverted || next.undeclaredChanges.includes(name))) return
  const migrated = (old: object) =>
    migratedCopy({
      state: old,
      from: running,
      to: next,
      newContext: () => new CommandContext(stamp, 0),
    })
  const oldCall = translate([next], name, operands) as TranslatedCall
  const before = migrated(state)
  const early = outcomeOf(running, oldCall, state, stamp)
  const late = outcomeOf(next, call, before, stamp)
  const earlyAnswer = early.hasThrown ? 'an error' : show(oldCall.resultOf(early.result))
  const hasOtherAnswer =
    early.hasThrown !== late.hasThrown ||
    !(early.hasThrown || !isConverted || isEqual(oldCall.resultOf(early.result), late.result))
  const difference =
    differenceIn('state', before, migrated(early.state), late.state) ??
    (hasOtherAnswer
      ? `the caller gets ${earlyAnswer} instead of ${late.hasThrown ? 'an error' : show(late.result)}`
      : undefined)
  if (difference === undefined) return
  const remedy = isConverted
    ? `Either migrate or untilSwitch.${name} is wrong. If both are right, and the difference is intended, list '${name}' in the option 'inexact'`
    : `Unless migrate is wrong, say in untilSwitch.${name} how to convert the call, or that callers must 'wait'. If the difference is intended, say 'same arguments'`
  throw new Error(
    `${name}(${operands.map(show).join(', ')}) does something else before the switch to version ${next.number} than after it: ${difference}. ${remedy}`,
  )
}

/** @throws Error that names the migration */
export function migratedCopy(trial: Trial): object {
  try {
    return withoutPauses(tryingMigration(trial))
  } catch (cause) {
    const reason = (cause as Error)?.message
    throw new Error(`the migration to version ${trial.to.number} fails: ${reason}`, { cause })
  }
}

function outcomeOf(version: Version, call: EarlyCall['call'], before: object, stamp: Stamp) {
  const state = copyOf(before)
  const run = () => version.commands.get(call.name)?.(state, ...copyOf(call.operands))
  try {
    return { state, hasThrown: false, result: runAsCommand(new CommandContext(stamp, 0), run) }
  } catch {
    return { state, hasThrown: true, result: undefined }
  }
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  Object.prototype.toString.call(value) === '[object Object]'

/** The first part that the old command has changed, and to which the new command gives another value. */
function differenceIn(
  path: string,
  before: unknown,
  early: unknown,
  late: unknown,
): string | undefined {
  if (isEqual(early, before) || isEqual(early, late)) return undefined
  if (!(isRecord(before) && isRecord(early) && isRecord(late)))
    return `${path} becomes ${show(early)} instead of ${show(late)}`
  for (const key of Object.keys({ ...before, ...early })) {
    const difference = differenceIn(`${path}.${key}`, before[key], early[key], late[key])
    if (difference !== undefined) return difference
  }
  return undefined
}
