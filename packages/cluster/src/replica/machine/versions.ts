import { inspect, types } from 'node:util'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { BadRequestError } from '../../client/client-errors.ts'
import type { AnyMachine, OldCommand } from '../machine.ts'
import { copying } from '../values/decode.ts'
import { encoding } from '../values/encode.ts'
import { copyingLeniently } from '../values/lenient-copy.ts'
import { type CommandContext, runAsCommand } from './current-command.ts'
import { type Code, codeOf } from './fingerprints.ts'
import { SourceHints } from './source-hints.ts'

type SwitchRule = 'same arguments' | 'wait' | OldCommand

/** One version of a machine, validated. */
export interface Version {
  readonly number: number
  readonly initialState: Uint8Array
  readonly commands: ReadonlyMap<string, (state: object, ...operands: unknown[]) => unknown>
  /** The fingerprints of its parts. */
  readonly code: {
    readonly commands: ReadonlyMap<string, Code>
    readonly migrate: Code
    readonly initialState: Code
  }
  readonly hints: SourceHints
  readonly migrate: ((state: object) => unknown) | undefined
  /** The fields of the initial state, which a migration must not leave out, with their values. */
  readonly fields: ReadonlyMap<string, unknown>
  readonly untilSwitch: ReadonlyMap<string, SwitchRule>
  /** The commands that have changed since the previous version, without a rule in `untilSwitch`. */
  readonly undeclaredChanges: readonly string[]
}

/**
 * A machine and its predecessors, oldest first.
 * @throws BadRequestError
 */
export function versionsOf(machine: AnyMachine): Version[] {
  const { state, commands, version = 1, previous, migrate } = machine ?? {}
  if (!(state && typeof state === 'object' && commands)) {
    throw new BadRequestError(
      'a machine is { state, commands }, and its state is an object such as { count: 0 }',
    )
  }
  for (const [name, command] of Object.entries(commands))
    checkFunction(command, `the command '${name}'`)
  if (migrate) checkFunction(migrate, 'migrate')
  if (!Number.isSafeInteger(version) || version < 1)
    throw new BadRequestError(
      `a machine's version is a whole number from 1, not ${inspect(version)}`,
    )
  const earlier = previous === undefined ? [] : versionsOf(previous)
  const before = earlier.at(-1)?.number ?? 0
  if (version <= before)
    throw new BadRequestError(
      `the machine needs a version above the ${before} of its previous machine`,
    )
  if (previous && !migrate)
    throw new BadRequestError(
      `version ${version} needs migrate(state), which returns the new state`,
    )
  const bound = Object.entries(commands).map(
    ([name, command]) => [name, command.bind(commands)] as const,
  )
  const initialState = withoutPauses(encoding(state, 'state'))
  const toThis = migrate?.bind(machine) as Version['migrate']
  return [
    ...earlier,
    {
      number: version,
      initialState,
      commands: new Map(bound),
      code: fingerprintsOf(machine, initialState),
      hints: new SourceHints([...Object.values(commands), migrate]),
      migrate: toThis,
      fields: new Map(Object.entries(state).filter(([, value]) => value !== undefined)),
      untilSwitch: new Map([...rulesForReusedNames(machine, earlier), ...rulesOf(machine)]),
      undeclaredChanges: undeclaredChangesOf(machine),
    },
  ]
}

function checkFunction(given: unknown, what: string): void {
  if (typeof given !== 'function' || types.isAsyncFunction(given))
    throw new BadRequestError(`${what} must be a function that is not async`)
}

function fingerprintsOf(
  { commands, migrate, version = 1 }: AnyMachine,
  initialState: Uint8Array,
): Version['code'] {
  const ofVersion = version === 1 ? '' : ` of version ${version}`
  const named = Object.entries(commands).map(
    ([name, command]) =>
      [
        name,
        codeOf(`${version} command ${name}`, `the command '${name}'${ofVersion}`, String(command)),
      ] as const,
  )
  return {
    commands: new Map(named),
    migrate: codeOf(`${version} migrate`, `the migration to version ${version}`, String(migrate)),
    initialState: codeOf(`${version} state`, `the initial state${ofVersion}`, initialState),
  }
}

/** The names of the commands, by the number of the version. */
export function commandNamesOf(versions: readonly Version[]): Record<string, string[]> {
  return Object.fromEntries(versions.map(({ number, commands }) => [number, [...commands.keys()]]))
}

/** The commands and the migrations of these versions, and their initial states. */
export function allCodeOf(versions: readonly Version[]): Code[] {
  return versions.flatMap(({ code }) => [
    ...code.commands.values(),
    code.migrate,
    code.initialState,
  ])
}

/** The validated `untilSwitch` of a machine. @throws BadRequestError */
function rulesOf({ untilSwitch = {}, commands, previous }: AnyMachine): Map<string, SwitchRule> {
  const rules = new Map(Object.entries(untilSwitch as Record<string, SwitchRule>))
  for (const [name, rule] of rules) {
    const refuse = (reason: string) => new BadRequestError(`untilSwitch.${name} ${reason}`)
    if (!Object.hasOwn(commands, name)) throw refuse('is not a command of this version')
    if (rule === 'wait') continue
    if (rule !== 'same arguments' && !isOldCommand(rule))
      throw refuse(
        `is ${inspect(rule)}: it must be 'same arguments', 'wait', or an object with a name in 'command', or a function in 'arguments' or 'result'`,
      )
    const oldName = (typeof rule === 'object' && rule.command) || name
    if (previous && !Object.hasOwn(previous.commands, oldName))
      throw refuse(`needs the command '${oldName}', which the previous version lacks`)
  }
  return rules
}

/** A new command may have the name of one that an earlier version has dropped. A call must not run that command. */
function rulesForReusedNames(
  { commands }: AnyMachine,
  earlier: readonly Version[],
): [string, SwitchRule][] {
  const isReused = (name: string) =>
    !earlier.at(-1)?.commands.has(name) && earlier.some((version) => version.commands.has(name))
  return Object.keys(commands)
    .filter(isReused)
    .map((name) => [name, 'wait'])
}

function isOldCommand(rule: unknown): boolean {
  const types: Record<string, string> = {
    command: 'string',
    arguments: 'function',
    result: 'function',
  }
  const members = typeof rule === 'object' ? Object.entries(rule ?? {}) : []
  return members.length > 0 && members.every(([key, value]) => typeof value === types[key])
}

/** The commands whose function differs from the previous version's, and about which `untilSwitch` says nothing. */
function undeclaredChangesOf({ commands, previous, untilSwitch = {} }: AnyMachine): string[] {
  return Object.keys(commands).filter(
    (name) =>
      previous !== undefined &&
      Object.hasOwn(previous.commands, name) &&
      previous.commands[name] !== commands[name] &&
      !Object.hasOwn(untilSwitch, name),
  )
}

/** @throws Error if this program lacks the version */
export function versionNumbered(all: readonly Version[], number: number): Version {
  const found = all.find((version) => version.number === number)
  if (found) return found
  const remedy = all.every((version) => version.number < number)
    ? 'run the release that has it'
    : "keep it as the machine's 'previous'"
  throw new Error(
    `the data is of version ${number} of the machine, which this program lacks: ${remedy}`,
  )
}

/** The versions after `from`, up to `to`. */
export function versionsBetween(all: readonly Version[], from: Version, to: Version): Version[] {
  return all.slice(all.indexOf(from) + 1, all.indexOf(to) + 1)
}

/** Likely mistakes in a machine's newest version, as warnings for a replica's start. */
export function warningsAbout(machine: AnyMachine): string[] {
  const { version = 1 } = machine
  const changed = undeclaredChangesOf(machine).map((name) => `'${name}'`)
  if (changed.length === 0) return []
  return [
    `version ${version} changes ${changed.join(', ')}. Until every replica has it, a call runs the old command with the new arguments. Say in untilSwitch whether that is right ('same arguments'), how to convert them, or that callers must 'wait'`,
  ]
}

/**
 * Migrates a copy of a state, which therefore stays as it is if the migration fails.
 * @throws what the migration throws, or BadRequestError
 */
export function* migrating(
  state: object,
  to: Version,
  context: CommandContext,
): Generator<void, object> {
  const copy = yield* copyingLeniently(state)
  // Copy again, so that the new state shares no object with the program.
  return yield* copying(runMigration(copy, to, context), 'the migrated state')
}

/**
 * Calls `migrate`, which may change the state that it is given.
 * @throws what the migration throws, or BadRequestError
 */
export function runMigration(state: object, to: Version, context: CommandContext): object {
  const migrated = runAsCommand(context, () => to.migrate?.(state))
  if (!migrated || typeof migrated !== 'object')
    throw new BadRequestError('migrate must return the new state')
  const missing = [...to.fields.keys()].find((key) => !(key in migrated))
  if (missing !== undefined)
    throw new BadRequestError(
      `the migrated state lacks '${missing}', which the initial state of version ${to.number} has`,
    )
  return migrated
}
