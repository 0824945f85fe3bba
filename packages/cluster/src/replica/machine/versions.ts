import { inspect, types } from 'node:util'
import { withoutPauses } from '@quorate/core/machines'
import { BadRequestError } from '../../client/client-errors.ts'
import type { AnyMachine } from '../machine.ts'
import { copying, decodeValue } from '../values/decode.ts'
import { type Encoded, encoding } from '../values/encode.ts'
import { copyingLeniently } from '../values/lenient-copy.ts'

/** One version of a machine, validated. */
export interface Version {
  readonly number: number
  readonly initialState: Encoded
  readonly commands: ReadonlyMap<string, (state: object, ...operands: unknown[]) => unknown>
  readonly migrate: ((state: object) => unknown) | undefined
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
  for (const [name, command] of Object.entries({ ...commands, ...(migrate && { migrate }) })) {
    if (typeof command !== 'function' || types.isAsyncFunction(command))
      throw new BadRequestError(`the command '${name}' must be a function that is not async`)
  }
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
  return [...earlier, { number: version, initialState, commands: new Map(bound), migrate: toThis }]
}

/**
 * Migrates a copy of a state, which therefore stays as it is if the migration fails.
 * @throws what the migration throws, or BadRequestError
 */
export function* migrating(state: object, to: Version): Generator<void, object> {
  const migrated = to.migrate?.(yield* copyingLeniently(state))
  if (!migrated || typeof migrated !== 'object')
    throw new BadRequestError('migrate must return the new state')
  const initial = Object.entries(decodeValue(to.initialState.bytes) as object)
  const [missing] = initial.find(([key, value]) => value !== undefined && !(key in migrated)) ?? []
  if (missing !== undefined)
    throw new BadRequestError(
      `the migrated state lacks '${missing}', which the initial state of version ${to.number} has`,
    )
  // The second copy parts it from any object that the program keeps.
  return yield* copying(migrated, 'the migrated state')
}
