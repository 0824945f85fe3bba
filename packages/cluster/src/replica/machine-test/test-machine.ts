import { minimize } from '@quorate/primitives/delta-debugging'
import { Random } from '@quorate/protocol-api'
import { BadRequestError } from '../../client/client-errors.ts'
import { wholeNumber } from '../../client/entries.ts'
import { printWarning } from '../events.ts'
import { versionsOf } from '../machine/versions.ts'
import type { AnyMachine, Commands, Machine, Runners } from '../machine.ts'
import { show } from './compared-values.ts'
import { type CopiesOptions, type Failure, MachineCopies, type Step } from './machine-copies.ts'
import { type OtherHost, otherHosts, withStoppedClock } from './other-host.ts'

/** The options of `testMachine`. */
export interface MachineTestOptions<State extends object, UserCommands> {
  /**
   * For each command, a function that draws the command's arguments. The function gets a copy of the state, as a caller
   * of `read` would.
   */
  readonly commands: {
    readonly [Name in keyof UserCommands]: (
      random: Random,
      state: State,
    ) => Readonly<Parameters<Runners<UserCommands>[Name]>>
  }
  /** Checks a state. It should throw or return false if the state is wrong. */
  invariant?(state: State): unknown
  /**
   * `untilSwitch` can convert a call of a new command to a call of an old command. List a command here if the converted
   * call is meant to behave differently from the new command.
   */
  readonly inexact?: readonly (keyof UserCommands)[]
  /** The random seed (default: 1). */
  readonly seed?: number
  /** The number of runs (default: 100). */
  readonly runs?: number
  /** The number of steps in one run (default: 50). */
  readonly steps?: number
}

type Generators = { readonly [name: string]: (random: Random, state: object) => unknown }

/** The time of a run's first command. */
const startTimeMs = Date.UTC(2030, 0, 1)
/** The time between two commands has up to this many digits, in milliseconds. So short and long deadlines both pass. */
const maxPauseDigits = 9
const maxWarnings = 5
/** A command that tosses a coin gives equal copies in half of the attempts. */
const attemptsPerCause = 20

/**
 * Tests a state machine without a network. The test runs random commands on two copies of the state machine, whose
 * clocks, time zones and locales differ. At random moments, it takes a snapshot, restarts a copy or migrates the state.
 * The test checks that:
 * - the two copies stay equal;
 * - the invariant holds;
 * - a cluster would refuse no argument, result, state or migration;
 * - a changed command behaves the same before and after the switch to a new version.
 *
 * A likely mistake that a correct machine may show too, such as NaN in the state, causes a warning on stderr.
 * @returns how often each command returned, and how often it threw
 * @throws Error if a check fails. The error lists the fewest steps that show the failure. The test also throws if some
 * command never returned normally, or if commands return a changed copy of the state and no call changes the state.
 */
export function testMachine<State extends object, UserCommands extends Commands<State>>(
  machine: Machine<State, UserCommands>,
  options: MachineTestOptions<State, UserCommands>,
): Record<keyof UserCommands, { returned: number; threw: number }> {
  if (typeof options !== 'object' || options === null)
    throw new BadRequestError('testMachine needs options too: testMachine(machine, { commands })')
  const { commands, invariant, inexact = [], seed = 1, runs = 100, steps = 50, ...rest } = options
  const [unknown] = Object.keys(rest)
  if (unknown) throw new BadRequestError(`'${unknown}' is not an option of testMachine`)
  const versions = versionsOf(machine as AnyMachine)
  const names = Object.keys(machine.commands)
  checkGenerators(commands, names)
  if (!(Array.isArray(inexact) && inexact.every((name) => names.includes(name))))
    throw new BadRequestError(`inexact is ${show(inexact)}: it must be a list of commands' names`)
  const counts = Object.fromEntries(names.map((name) => [name, { returned: 0, threw: 0 }]))
  const warnings = new Set<string>()
  let hasChangedState = false
  let reducerWarning: string | undefined
  for (let run = 0; run < wholeNumber('runs', runs, 1); run += 1) {
    const random = new Random(seed).split(run)
    const setup: CopiesOptions = {
      machine: machine as AnyMachine,
      first: random.below(versions.length),
      otherHost: otherHosts[run % otherHosts.length] as OtherHost,
      invariant: invariant as CopiesOptions['invariant'],
      inexact,
    }
    const copies = new MachineCopies(setup)
    const where = `seed ${seed}, run ${run + 1}`
    const draw = stepsFor(copies, random, commands as object as Generators, { steps, where })
    for (const taken: Step[] = []; taken.length < wholeNumber('steps', steps, 1); ) {
      const step = draw()
      taken.push(step)
      const failure = copies.failureIn([step])
      if (failure) throw shrunkFailure(setup, taken, failure, where)
      const count = step.kind === 'run' ? counts[step.name] : undefined
      if (count) count[copies.hasThrown ? 'threw' : 'returned'] += 1
    }
    hasChangedState ||= copies.hasChangedState
    reducerWarning ??= copies.machine.reducers.warnings[0]
    for (const warning of copies.warnings()) warnings.add(warning)
  }
  const unused = names.find((name) => counts[name]?.returned === 0)
  if (unused)
    throw new Error(
      `the test is inconclusive: '${unused}' never ran without throwing. Draw arguments that it accepts`,
    )
  if (!hasChangedState) {
    // A machine may have only queries, such as one that hands out the cluster's time.
    if (reducerWarning)
      throw new Error(`the test is inconclusive: no call has changed the state.\n${reducerWarning}`)
    warnings.add(
      'no call has changed the state, so the test has checked only results. A command must change its first parameter in place. If yours do, draw arguments for which they change it',
    )
  }
  for (const message of [...warnings].slice(0, maxWarnings))
    printWarning({ kind: 'machine', level: 'warning', message })
  return counts as Record<keyof UserCommands, { returned: number; threw: number }>
}

function checkGenerators(generators: Readonly<Record<string, unknown>>, names: readonly string[]) {
  const missing = names.find((name) => typeof generators?.[name] !== 'function')
  if (missing === undefined) return
  const unknown = Object.keys(generators ?? {}).find((name) => !names.includes(name))
  const hint = unknown ? ` They have '${unknown}', which is not a command of the machine.` : ''
  throw new BadRequestError(
    `in the options of testMachine, commands.${missing} must be a function that returns the command's arguments. Every command needs one.${hint}`,
  )
}

/** @returns a function that draws the next step of a run */
function stepsFor(
  copies: MachineCopies,
  random: Random,
  generators: Generators,
  { steps, where }: { readonly steps: number; readonly where: string },
) {
  const stamps = random.split('stamps')
  let timeMs = startTimeMs
  // Half of the runs have only shorter pauses. Otherwise a window of time, as in a rate limiter, would never fill.
  const maxDigits = stamps.bernoulli(0.5) ? maxPauseDigits : stamps.below(maxPauseDigits)
  const stamp = () => {
    timeMs += stamps.below(10 ** stamps.below(maxDigits + 1))
    return { timeMs, seed: stamps.below(Number.MAX_SAFE_INTEGER) }
  }
  const operandsOf = (name: string) => {
    const state = copies.newestState()
    try {
      return generators[name]?.(random, state)
    } catch (cause) {
      const message = `commands.${name} could not draw its arguments (${where}): ${String(cause)}`
      throw new Error(message, { cause })
    }
  }
  return (): Step => {
    const { newest, commandsRun } = copies.machine
    const names = [...newest.commands.keys()].filter((name) => copies.canRun(name))
    if (commandsRun > 0 && copies.later.length > 0 && random.bernoulli(3 / steps))
      return { kind: 'migrate', stamp: stamp() }
    if (names.length === 0 || random.bernoulli(0.2))
      return { kind: random.pick(['snapshot', 'restart'] as const) }
    const name = random.pick(names)
    const operands = operandsOf(name)
    if (Array.isArray(operands)) return { kind: 'run', name, operands, stamp: stamp() }
    throw new BadRequestError(`commands.${name} must return an array of arguments, such as []`)
  }
}

function shrunkFailure(
  setup: CopiesOptions,
  steps: readonly Step[],
  failure: Failure,
  where: string,
): Error {
  const fails = (part: readonly Step[]) => new MachineCopies(setup).failureIn(part) !== undefined
  const { kept } = minimize(steps, fails, { maxTests: 5_000 })
  const copies = new MachineCopies(setup)
  const { versions, version } = copies.machine
  const { kind, message } = copies.failureIn(kept) ?? failure
  const hasTime = copies.machine.timeMs > 0
  const lines = kept.map((step) => {
    if (step.kind !== 'run') return stepTexts[step.kind]
    const time = hasTime ? ` at ${new Date(step.stamp.timeMs).toISOString()}` : ''
    return `${step.name}(${step.operands.map(show).join(', ')})${time}`
  })
  const start = versions.length > 1 ? `, from version ${version.number}` : ''
  const cause = kind === 'difference' ? causeOf(setup, kept) : undefined
  return new Error(
    [
      message,
      ...(cause ? [cause] : []),
      `after these steps (${where}${start}):`,
      ...lines.map((line) => `  ${line}`),
    ].join('\n'),
  )
}

const stepTexts = {
  migrate: 'the machine switches to its next version',
  snapshot: 'one replica takes a snapshot',
  restart: 'that replica restarts, from its snapshot and its log',
}

const remedies: Record<keyof OtherHost, string> = {
  clock: 'use currentCommand().timeMs',
  'time zone': "use a Date's UTC methods, or name a timeZone",
  locale: 'name a locale, or format and sort outside the machine',
}

/** Finds the difference between the hosts without which the copies stay equal. */
function causeOf(setup: CopiesOptions, steps: readonly Step[]): string | undefined {
  const holdsOnce = (otherHost: OtherHost) =>
    withStoppedClock(() => new MachineCopies({ ...setup, otherHost }).failureIn(steps)) ===
    undefined
  const holdsOn = (otherHost: OtherHost) =>
    Array.from({ length: attemptsPerCause }, () => otherHost).every(holdsOnce)
  if (!holdsOn({}))
    return 'the copies differ even on one host. Keep all that a command needs in the state. If a command draws random numbers, use currentCommand().random'
  const differences = Object.keys(remedies) as (keyof OtherHost)[]
  const cause = differences.find((one) => !holdsOn({ [one]: setup.otherHost[one] }))
  return cause && `a command depends on the host's ${cause}: ${remedies[cause]}`
}
