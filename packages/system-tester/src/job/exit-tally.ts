import { pluralize } from '@quorate/primitives/quantity'
import type { ProcessExit } from '../harness/system-supervisor.ts'
import type { TestRun } from '../index.ts'
import { endedWithoutListener } from '../messages/lockstep.ts'

/** How the processes of one role have ended, where that was no violation. Kills and power losses do not count. */
export interface RoleExits {
  readonly role: string
  /** How often a process has ended by itself, and was restarted by the supervisor. */
  readonly exits: number
  readonly shutdowns: number
  /** The shutdowns that were kills, because the process had no listener for SIGTERM. */
  readonly withoutListener: number
  /** The shutdowns in which the process exited with a code other than 0. */
  readonly withErrorCode: number
  /** The shutdowns that ended with a kill, because the grace period was over. */
  readonly killedAfterGracePeriod: number
  /** The uncaught exceptions that have ended a process. `seed` is the first seed in which each did. */
  readonly uncaughtExceptions: readonly UncaughtException[]
}

interface UncaughtException {
  readonly text: string
  readonly count: number
  readonly seed: number
}

/** @internal */
export function exitsOfRun({ supervisor, workload, plan }: TestRun): RoleExits[] {
  return totalExits(
    supervisor.exits.map((exit) => ({
      role: workload.system?.roles.get(exit.node) ?? exit.node,
      exits: Number(exit.shutdown === undefined),
      shutdowns: Number(exit.shutdown !== undefined),
      withoutListener: Number(exit.what === endedWithoutListener),
      withErrorCode: Number(exit.shutdown !== undefined && (exit.cause.exitCode ?? 0) !== 0),
      killedAfterGracePeriod: Number(exit.shutdown === 'killed'),
      uncaughtExceptions: uncaughtIn(exit).map((text) => ({ text, count: 1, seed: plan.seed })),
    })),
  )
}

function uncaughtIn({ error }: ProcessExit): string[] {
  if (!error) return []
  return [error.location === undefined ? error.text : `${error.text}, at ${error.location}`]
}

/** Adds up the entries of each role. */
export function totalExits(entries: readonly RoleExits[]): RoleExits[] {
  return [...new Set(entries.map(({ role }) => role))].map((role) => {
    const own = entries.filter((entry) => entry.role === role)
    const sum = (name: Exclude<keyof RoleExits, 'role' | 'uncaughtExceptions'>) =>
      own.reduce((total, entry) => total + entry[name], 0)
    const byText = new Map<string, UncaughtException>()
    for (const one of own.flatMap(({ uncaughtExceptions }) => uncaughtExceptions)) {
      const first = byText.get(one.text) ?? { ...one, count: 0 }
      byText.set(one.text, { ...first, count: first.count + one.count })
    }
    return {
      role,
      exits: sum('exits'),
      shutdowns: sum('shutdowns'),
      withoutListener: sum('withoutListener'),
      withErrorCode: sum('withErrorCode'),
      killedAfterGracePeriod: sum('killedAfterGracePeriod'),
      uncaughtExceptions: [...byText.values()].sort((one, other) => other.count - one.count),
    }
  })
}

/** The report's rows for the exits and the shutdowns of all seeds, if there were any. */
export function exitRows(totals: readonly RoleExits[]): [label: string, text: string][] {
  const exits = totals
    .filter((one) => one.exits > 0)
    .map(({ role, exits: count }) => `${role} exited and was restarted ${timesText(count)}`)
  const shutdowns = totals.filter((one) => one.shutdowns > 0).map(shutdownText)
  return Object.entries({ exits, shutdowns })
    .filter(([, parts]) => parts.length > 0)
    .map(([label, parts]) => [label, parts.join('; ')])
}

function shutdownText(totals: RoleExits): string {
  const { role, shutdowns, withoutListener, withErrorCode } = totals
  const often = withoutListener < shutdowns ? ` ${timesText(withoutListener)}` : ''
  return [
    `${role} was shut down ${timesText(shutdowns)}`,
    ...(withoutListener > 0 ? [`had no listener for SIGTERM${often}`] : []),
    ...(withErrorCode > 0 ? [`exited with an error code ${timesText(withErrorCode)}`] : []),
  ].join(', and ')
}

const maxShownExceptions = 5

/** The ends of processes that are no violation, but probably show a bug. */
export function exitWarnings(totals: readonly RoleExits[]): string[] {
  const overdue = totals
    .filter((one) => one.killedAfterGracePeriod > 0)
    .map(
      ({ role, killedAfterGracePeriod: count }) =>
        `${role} did not exit within its grace period after SIGTERM, and was killed ${timesText(count)}`,
    )
  return [...uncaughtExceptionSentences(totals), ...overdue]
}

function uncaughtExceptionSentences(totals: readonly RoleExits[]): string[] {
  const sentences = totals.flatMap(({ role, uncaughtExceptions }) =>
    uncaughtExceptions.map(
      ({ text, count, seed }) =>
        `an uncaught exception ended ${role} ${timesText(count)}, ${count > 1 ? 'first ' : ''}in seed ${seed}: ${text}`,
    ),
  )
  const left = sentences.length - maxShownExceptions
  const more = left > 0 ? [`--json lists ${pluralize(left, 'further uncaught exception')}`] : []
  return [...sentences.slice(0, maxShownExceptions), ...more]
}

function timesText(count: number): string {
  return count === 1 ? 'once' : pluralize(count, 'time')
}
