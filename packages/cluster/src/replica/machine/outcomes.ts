import { inspect } from 'node:util'
import { crc32 } from 'node:zlib'
import { RefusedError } from '../../client/client-errors.ts'
import { CommandError } from '../machine.ts'
import { encodeValue } from '../values/encode.ts'
import { contentOf, type Outcome, packOutcome } from './formats.ts'

/** A result of this size costs each replica milliseconds, and is often a mistake. */
export const largeResultBytes = 100_000

/** What is wrong with the result of a command. */
export interface ResultObserver {
  returnedMuch?(name: string): void
  /** The caller gets this error in place of the result. */
  returnedNotPlain?(error: Error): void
}

/** Carries the results and the errors of commands to their callers. */
export class Outcomes {
  /** Those of the errors that commands have thrown in this process, by the name of their class. */
  readonly #prototypes = new Map<string, object>()

  ofError(error: unknown): Outcome {
    if (!(error instanceof Error))
      return {
        thrown: error instanceof Object || Object(error) !== error ? String(error) : inspect(error),
      }
    const type = error.constructor.name
    this.#prototypes.set(type, Object.getPrototypeOf(error))
    const fields = Object.entries(error).filter(([, value]) => isPlainData(value))
    return {
      thrown: error.message,
      type,
      fields: { name: error.name, ...Object.fromEntries(fields) },
    }
  }

  /** Only the fact of an error is hashed: its message and class differ between versions of Node.js, and with a minifier. */
  pack(
    outcome: Outcome,
    name: string,
    observer: ResultObserver,
  ): { bytes: Uint8Array; hash: number } {
    try {
      const packed = packOutcome(outcome, name)
      const content = contentOf(packed)
      if (content.length > largeResultBytes) observer.returnedMuch?.(name)
      const hash = 'result' in outcome ? crc32(content) : 0
      return { bytes: packed, hash }
    } catch (error) {
      observer.returnedNotPlain?.(error as Error)
      return this.pack({ thrown: (error as Error).message }, name, observer)
    }
  }

  /** @throws CommandError or RefusedError */
  resultOf(outcome: Outcome): unknown {
    if ('result' in outcome) return outcome.result
    if ('refused' in outcome) throw new RefusedError(outcome.refused)
    const { thrown, type, fields } = outcome
    if (type === undefined) throw new CommandError(thrown)
    const cause = Object.defineProperties(
      new Error(thrown),
      Object.getOwnPropertyDescriptors(fields ?? {}),
    )
    throw new CommandError(thrown, {
      cause: Object.setPrototypeOf(cause, this.#prototypes.get(type) ?? Error.prototype),
    })
  }
}

export function isPlainData(value: unknown): boolean {
  try {
    return encodeValue(value, '') !== undefined
  } catch {
    return false
  }
}
