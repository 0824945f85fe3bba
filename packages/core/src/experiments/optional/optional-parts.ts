import * as parts from './parts.ts'

/** `#optional-parts` outside the lab, where they are always loaded. */
export function optionalParts(): typeof parts {
  return parts
}

export function loadParts(): Promise<void> {
  return Promise.resolve()
}
