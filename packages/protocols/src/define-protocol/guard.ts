import { declaredBy } from '@quorate/primitives/own-members'
import { ProtocolError, thrownText } from '@quorate/protocol-api/contract/protocol-error'
import { describeValue } from '@quorate/protocol-api/contract/schema/mismatch'

type Callback = (...given: never[]) => unknown

/** Throws a RangeError if a callback's result is not what its caller needs. */
export type ResultCheck = (result: unknown) => void

/** Wraps the callbacks of one protocol. */
export class Guard {
  readonly #protocol: string

  constructor(protocol: string) {
    this.#protocol = protocol
  }

  /** @param what the method as an error message names it */
  method(owner: object, name: string, what: string, check?: ResultCheck): Callback {
    const method = (owner as { readonly [name: string]: unknown } | undefined)?.[name]
    if (typeof method !== 'function')
      throw new RangeError(`${this.#protocol}: ${what} must be a function`)
    const guarded: Callback = (...given) => {
      try {
        const result = method.apply(owner, given)
        check?.(result)
        return result
      } catch (error) {
        throw error instanceof ProtocolError ? error : this.failure(what, thrownText(error))
      }
    }
    // Coverage finds a callback in its file by its source.
    return Object.assign(guarded, { toString: () => String(method), [declaredBy]: owner })
  }

  failure(what: string, cause: string): ProtocolError {
    return new ProtocolError(`${this.#protocol}: ${what} failed: ${cause}`)
  }
}

export function wrongResult(result: unknown, expected: string): RangeError {
  return new RangeError(`it returned ${describeValue(result)}, but must return ${expected}`)
}

export function isOfType(type: 'string' | 'number' | 'boolean' | 'object'): ResultCheck {
  return (result) => {
    if (typeof result !== type || result === null || Number.isNaN(result))
      throw wrongResult(result, type === 'object' ? 'an object' : `a ${type}`)
  }
}
