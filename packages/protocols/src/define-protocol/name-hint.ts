/** Sentences that say what to write instead of an unknown name, or undefined if there is nothing to say. */
type ProtocolHint = (name: string, names: readonly string[]) => string | undefined

let hintFor: ProtocolHint | undefined

/**
 * Sets the hint of all errors for an unknown protocol. The command line knows of files and examples, which this package
 * cannot look for.
 */
export function setProtocolHint(hint: ProtocolHint): void {
  hintFor = hint
}

/** The hint for an unknown name, if the program has set one. */
export const hintForName: ProtocolHint = (name, names) => hintFor?.(name, names)
