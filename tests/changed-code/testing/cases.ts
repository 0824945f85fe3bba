import { createHash } from 'node:crypto'
import { commandNames, type Edit } from './releases.ts'

export interface Case {
  readonly edit: Edit
  readonly to: 'one' | 'all' | 'rolling'
  readonly stop: 'close' | 'kill'
  readonly when: 'idle' | 'under load'
  /** The replica that gets the edit first. */
  readonly first: number
  /**
   * When the old release runs the rare command `grantBonus`. A snapshot may cover the first call of the log, and the
   * last call may be later than every hash.
   */
  readonly bonus: 'never' | 'first' | 'last'
  readonly hasSnapshots: boolean
  readonly hasLargeState: boolean
  /** What the operator does after a refusal, if both remedies are safe. */
  readonly remedy: 'old code' | 'keepThisState'
}

export const editKinds = ['meaning', 'reformat', 'minify', 'helper'] as const

/** Each choice has its own hash, so a new choice leaves the others of a seed as they are. */
export function caseOf(seed: number, onlyKind?: Edit['kind']): Case {
  const pick = <const T>(name: string, values: readonly T[]) =>
    values[
      createHash('sha256').update(`${seed} ${name}`).digest().readUInt32BE() % values.length
    ] as T
  const kind = onlyKind ?? pick('edit', [...editKinds, 'meaning', 'meaning'])
  const command = pick('command', [...commandNames, 'grantBonus'])
  const edits = {
    meaning: { kind: 'meaning', command, amounts: pick('amounts', ['all', 'some']) },
    reformat: { kind: 'reformat', command },
    minify: { kind: 'minify' },
    helper: { kind: 'helper', command },
  } as const
  return {
    edit: edits[kind],
    to: pick('to', ['one', 'all', 'all', 'rolling']),
    stop: pick('stop', ['close', 'kill']),
    when: pick('when', ['idle', 'under load']),
    first: pick('first', [0, 1, 2]),
    bonus: pick('bonus', ['never', 'first', 'last', 'last']),
    hasSnapshots: pick('snapshots', [false, true]),
    hasLargeState: pick('size', [false, false, false, true]),
    remedy: pick('remedy', ['old code', 'keepThisState']),
  }
}

export const describeDeployment = ({ to, stop, when }: Case) => `${to}, ${stop}, ${when}`

export function describeCase(plan: Case): string {
  return [
    Object.values(plan.edit).join(' '),
    describeDeployment(plan),
    `bonus ${plan.bonus}`,
    ...(plan.hasSnapshots ? ['snapshots'] : []),
    ...(plan.hasLargeState ? ['large state'] : []),
  ].join('; ')
}
