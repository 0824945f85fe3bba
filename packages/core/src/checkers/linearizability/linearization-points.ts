import type { KeyValueCommand, KeyValueResult } from '../../machines/key-value-command.ts'

/** A value of one key, and the value that replaced it. */
interface Version {
  readonly value: string | undefined
  next: Version | undefined
}

interface Key {
  latest: Version
}

/** An operation that was called and has not returned. */
export interface OpenOperation {
  readonly command: KeyValueCommand
  readonly key: Key
  readonly atCall: Version
  /** The version that a write found when it took effect. Undefined until then. */
  found: Version | undefined
}

/**
 * Proves the history of a key-value store linearizable while it happens, at almost no cost.
 *
 * A history is linearizable if each operation has a moment between its call and its return, and the operations
 * give their results in the order of these moments (Herlihy and Wing 1990). For a write, the caller suggests that
 * moment. For a read, any moment will do at which its key had the value that it returned.
 *
 * Nobody is trusted: a wrong suggestion only makes the proof fail. A failed proof says nothing about the history.
 * All methods must be called in the order in which things happen.
 */
export class LinearizationPoints {
  /** Whether all that has happened so far is proved linearizable. */
  holds = true
  private readonly keys = new Map<string, Key>()

  call(command: KeyValueCommand): OpenOperation {
    // A range has no single key, and is never explained.
    const key = this.keyNamed(command.kind === 'range' ? '' : command.key)
    return { command, key, atCall: key.latest, found: undefined }
  }

  /** Suggests that an operation takes effect now. Only the first suggestion counts. */
  takeEffect(operation: OpenOperation): void {
    if (operation.found !== undefined) return
    const { command, key } = operation
    const found = key.latest
    operation.found = found
    if (command.kind === 'get' || command.kind === 'range') return
    if (command.kind === 'compareAndSwap' && command.expected !== found.value) return
    found.next = { value: command.kind === 'delete' ? undefined : command.value, next: undefined }
    key.latest = found.next
  }

  return(operation: OpenOperation, result: KeyValueResult): void {
    this.holds &&= isExplained(operation, result)
  }

  /** The operation certainly did not take place. */
  refuse(operation: OpenOperation): void {
    this.holds &&= operation.found === undefined
    // Later suggestions then count for nothing.
    operation.found = operation.atCall
  }

  private keyNamed(name: string): Key {
    let key = this.keys.get(name)
    if (key === undefined) {
      key = { latest: { value: undefined, next: undefined } }
      this.keys.set(name, key)
    }
    return key
  }
}

function isExplained({ command, atCall, found }: OpenOperation, result: KeyValueResult): boolean {
  if (result.kind !== command.kind) return false
  if (result.kind === 'get') {
    let version: Version | undefined = atCall
    while (version !== undefined && version.value !== result.value) version = version.next
    return version !== undefined
  }
  if (found === undefined) return false
  if (result.kind === 'delete') return result.existed === (found.value !== undefined)
  if (result.kind === 'compareAndSwap' && command.kind === 'compareAndSwap')
    return result.swapped === (found.value === command.expected)
  return result.kind === 'put'
}
