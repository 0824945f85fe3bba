/** Normalizes a name by dropping case and separators: `client_id`, `ClientId` and `:client-id` are the same. */
export function plainName(name: string): string {
  return /^[a-z]+$/.test(name) ? name : name.toLowerCase().replaceAll(/[-_?.:\s]/g, '')
}

/** The plain names that a field with each meaning may have, in order of preference. */
export const fieldNames = {
  function: ['op', 'operation', 'f', 'kind', 'type', 'method', 'action', 'cmd', 'command'],
  key: ['key', 'k'],
  value: ['value', 'val', 'v', 'arg1'],
  expected: ['expected', 'expect', 'old', 'oldvalue', 'from', 'arg1'],
  next: ['new', 'newvalue', 'to', 'arg2', 'value', 'val', 'v'],
  version: ['version'],
  found: ['found', 'exists', 'exist'],
  swapped: ['swapped'],
  ok: ['ok', 'success'],
  unknown: ['unknown', 'timeout', 'timedout'],
  failed: ['failed'],
  error: ['error', 'err', 'exception'],
} as const

const metadataWords = [
  'time|timestamp|ts|at|date|clock|latency|duration|elapsed',
  'node|host|server|replica|leader|peer|endpoint|addr|address|ip|port|url|region|zone|dc|datacenter',
  'client|clerk|process|pid|thread|worker|goroutine|session',
  'index|idx|id|uuid|seq|sequence|line|term|attempts?|retry|retries',
  'trace|span|comment|note|description|debug|meta|metadata|hint|final|logger|test|tags?|labels?',
].join('|')
/** These words say nothing by themselves, but may be part of a name such as `raft_log_index`. */
const qualifiers = [
  'name|num|number|no|count|log|raft|commit|request|req|response|op|operation|event|sub|stack|target',
  'start|started|end|ended|call|return|invoke|finish|finished|sent|received',
  // oxlint-disable-next-line vocabulary/no-retired-words -- field names in recorded histories
  'wall|mono|monotonic|unix|utc|ns|us|ms|nanos?|micros|millis|secs?|seconds',
].join('|')
const metadataName = new RegExp(
  `^(?:${qualifiers})*(?:${metadataWords})(?:${qualifiers}|${metadataWords})*$`,
)
const maxNameLength = 64

/**
 * Whether a field only says when, where or by whom an operation ran. Every word of the name must be
 * known, because `leaseId`, `prevIndex` and `expiresAt` do change what an operation means.
 */
export function isMetadata(name: string): boolean {
  const plain = plainName(name)
  // Porcupine's structs end with a blank field, `_`.
  return plain === '' || (plain.length <= maxNameLength && metadataName.test(plain))
}

/** Whether a field of an event holds the time at which the event happened. */
export function isEventTime(name: string): boolean {
  // oxlint-disable-next-line vocabulary/no-retired-words -- field names in recorded histories
  return /^(?:wall|event|unix)?(?:time|timestamp|ts)(?:ns|us|ms|nanos|micros|millis)?$/.test(
    plainName(name),
  )
}

/** Whether a field may hold the return time of an operation that has no `return`. */
export function mayBeReturnTime(name: string): boolean {
  return /^end|return|finish|response|received|latency|duration|elapsed/.test(plainName(name))
}

/** Whether a field may select the register of an operation that has no key. */
export function mayBeKey(name: string): boolean {
  return /^(?:id|uuid|index|idx|addr|address|tag|label)$/.test(plainName(name))
}
