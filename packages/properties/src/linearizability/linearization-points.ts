import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'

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
  /** The version that a write replaced. Undefined until it takes effect. */
  found: Version | undefined
}

/**
 * Proves a key-value history linearizable online, at almost no cost, from suggested linearization points.
 *
 * A history is linearizable if each operation has a point between its call and its return such that running
 * the operations in that order gives their results (Herlihy and Wing 1990). For a write, the caller suggests
 * the point. For a read, any point will do at which its key had the value that it returned.
 *
 * Suggestions are not trusted: a wrong one only makes the proof fail, and a failed proof says nothing about
 * the history. All methods must be called in the order in which things happen.
 */
export class LinearizationPoints {
  /** Whether the history so far is proved linearizable. */
  holds = true
  private readonly keys = new Map<string, Key>()

  call(command: KeyValueCommand): OpenOperation {
    // A range has no single key, so the proof fails for it.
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

  /** Records a definite failure. */
  refuse(operation: OpenOperation): void {
    this.holds &&= operation.found === undefined
    // Later suggestions are then ignored.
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
