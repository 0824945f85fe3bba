import { crc32 } from 'node:zlib'

// A log entry has the fingerprint of the code that is to run it, which is a checksum of that code's text. A replica
// with another text cannot tell a new meaning from a new minifier. So it runs the entry, but answers from the resulting
// state only once something has vouched for that state: a hash that it has saved earlier, or a peer.
//
// The text of a command does not show the functions that it calls. Only hashes notice a change in those.

/** A command, a migration or an initial state. */
export interface Code {
  /** Its place in the machine. It is part of the fingerprint, and so of the log's format. */
  readonly key: string
  /** As a message names it. */
  readonly name: string
  readonly fingerprint: number
}

export function codeOf(key: string, name: string, text: string | Uint8Array): Code {
  return { key, name, fingerprint: crc32(text, crc32(key)) }
}

/** Code that the log asks for by this fingerprint, and that this replica has run with another text. */
export interface ChangedCode extends Code {
  /** The number of the latest command that ran it. */
  readonly lastRunAt: number
}

/** The changed code that has gone into a state since it was loaded. */
export class CodeChanges {
  /** The number of the latest command that ran changed code, or 0. */
  lastRunAt = 0
  readonly #changes = new Map<number, ChangedCode>()

  /** @param logged the entry's fingerprint. Releases up to 0.8 leave it out, which counts as unchanged. */
  ran(code: Code, logged: number | undefined, commandNumber: number): void {
    if (logged === undefined || logged === code.fingerprint) return
    this.lastRunAt = commandNumber
    this.#changes.set(logged, { ...code, fingerprint: logged, lastRunAt: commandNumber })
  }

  list(): ChangedCode[] {
    return [...this.#changes.values()]
  }
}

/** What a replica says about the changed code in its state. */
export interface CodeReport {
  /** The logged fingerprints of the changed code for whose result nothing has vouched. */
  readonly unvouched: number[]
  /** Whether a caller may have seen a result of the logged code that no saved hash covers: see `AnswerRecord`. */
  readonly mayHaveAnswered: boolean
}

/**
 * Of some replicas that have the same state: the fingerprints for which none of them vouches. A replica vouches for a
 * fingerprint if it has that text, or if something has vouched for its own result.
 */
export function unvouchedAmong([first, ...others]: readonly CodeReport[]): number[] {
  return (first?.unvouched ?? []).filter((fingerprint) =>
    others.every(({ unvouched }) => unvouched.includes(fingerprint)),
  )
}

/** The beginning of a message: `the text of the command 'add' is not the one that the cluster ran`. */
export function describeChanges(changes: readonly ChangedCode[]): string {
  const names = new Set(changes.map(({ name }) => name))
  return `the text of ${[...names].join(' and of ')} is not the one that the cluster ran`
}
