import { isOk, type Operation } from '../../history/operations.ts'
import type { Violation } from '../../history/properties.ts'
import { type Assigned, nextOffset, type Offset, type Polled } from './kafka-client.ts'
import { inLog, type Log, observationFrom } from './kafka-logs.ts'
import { briefText } from './replies.ts'

/** Finds a committed offset from which a new consumer would miss a message that nobody has processed. */
export function earlyCommit(
  operations: readonly Operation[],
  logs: ReadonlyMap<string, Log>,
): Violation | undefined {
  // A poll commits at some time after its invocation, and an assign reads at some time before its completion.
  const indexOf = ({ invocation, completion }: Operation) =>
    invocation.f === 'assign' ? completion.index : invocation.index
  const consumed = operations.filter(({ invocation: { f } }) => f === 'assign' || f === 'poll')
  /** For each key, the offset after the highest one that a client may have committed. */
  const limits = new Map<string, Offset>()
  const keysByProcess = new Map<number, readonly string[]>()
  for (const operation of consumed.sort((a, b) => indexOf(a) - indexOf(b))) {
    const { f, process, value } = operation.completion
    if (f === 'poll') raiseLimits(limits, keysByProcess.get(process) ?? [], operation)
    if (f === 'poll' || !isOk(operation)) continue
    const { keys, committed } = value as Assigned
    keysByProcess.set(process, keys)
    for (const [key, offset] of Object.entries(committed)) {
      const log = logs.get(key)
      const next = log && observationFrom(log, limits.get(key) ?? 0)
      if (!next || next.offset >= offset) continue
      const sentence = `${operation.completion.node} listed the committed offset ${offset}, but no client had yet polled message ${briefText(next.msg)} at offset ${next.offset}`
      return inLog(log, sentence, [next.operation, operation])
    }
  }
  return undefined
}

function raiseLimits(limits: Map<string, Offset>, keys: readonly string[], poll: Operation): void {
  for (const key of keys) {
    // The history does not say what a poll that failed tried to commit.
    if (!isOk(poll)) limits.set(key, Number.POSITIVE_INFINITY)
    else {
      for (const [offset] of (poll.completion.value as Polled).msgs[key] ?? [])
        if (offset >= (limits.get(key) ?? 0)) limits.set(key, nextOffset(offset))
    }
  }
}

/** A poll that returned messages of a key, and so has committed the last of them. */
interface Commit {
  readonly operation: Operation
  readonly offset: Offset
}

/**
 * A node must list the offset that it has acknowledged, or that of a commit which may have come after it. Other nodes
 * may lag behind, and a later commit may have a lower offset.
 */
export function forgottenCommit(operations: readonly Operation[]): Violation | undefined {
  const commits = commitsByKey(operations)
  // The history does not say what a poll that failed tried to commit.
  const unknown = operations.filter((one) => one.invocation.f.startsWith('poll') && !isOk(one))
  for (const operation of operations.filter((one) => one.invocation.f === 'assign' && isOk(one))) {
    const { invocation, completion } = operation
    const { keys, committed } = completion.value as Assigned
    for (const key of keys) {
      const all = commits.get(key) ?? []
      const own = all.findLast(
        ({ operation: { completion: end } }) =>
          end.node === invocation.node && end.index < invocation.index,
      )
      const listed = committed[key] ?? 0
      if (!own || listed >= own.offset) continue
      const mayFollow = ({ invocation: start, completion: end }: Operation) =>
        start.index < completion.index &&
        (end.type === 'info' || end.index > own.operation.invocation.index)
      if (
        unknown.some(mayFollow) ||
        all.some((one) => one.offset <= listed && mayFollow(one.operation))
      )
        continue
      const detail = `in key ${briefText(key)}, ${invocation.node} acknowledged the commit of offset ${own.offset}, but then listed ${committed[key] ?? 'none'}`
      return { detail, operations: [own.operation, operation] }
    }
  }
  return undefined
}

function commitsByKey(operations: readonly Operation[]): Map<string, Commit[]> {
  const commits = new Map<string, Commit[]>()
  for (const operation of operations.filter((one) => one.invocation.f === 'poll' && isOk(one))) {
    const { offsets, msgs } = operation.completion.value as Polled
    for (const key of Object.keys(offsets)) {
      const [offset] = msgs[key]?.at(-1) ?? []
      if (offset === undefined) continue
      if (!commits.has(key)) commits.set(key, [])
      commits.get(key)?.push({ operation, offset })
    }
  }
  return commits
}
