import type { ScriptError } from './script-errors.ts'

/** Thrown where a script fails, and caught where the whole input is verified (`script-verifier.ts`). */
export class ScriptFault extends Error {
  readonly reason: ScriptError

  constructor(reason: ScriptError) {
    super(reason)
    this.reason = reason
  }
}

/** Ends the script. */
export function fail(reason: ScriptError): never {
  throw new ScriptFault(reason)
}
