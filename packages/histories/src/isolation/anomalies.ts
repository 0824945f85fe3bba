/** Adya's cycles, the most severe first. */
export const cycleTypes = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const
export type CycleType = (typeof cycleTypes)[number]

/** The anomalies that the exact search reports, one for each kind of execution that it looks for. */
export const searchTypes = [
  'non-monotonic-read',
  'fractured-read',
  'causality-violation',
  'no-consistent-view',
  'no-prefix-order',
  'no-snapshot-order',
  'no-serial-order',
] as const
export type SearchType = (typeof searchTypes)[number]

/** What a cycle needs besides reads and writes: nothing, the order within processes, or real time. */
export const orders = ['', '-process', '-realtime'] as const

const definitions = {
  'mismatched-completion': 'A transaction completed with other micro-operations than it invoked.',
  'garbage-read': 'A transaction read a value that nobody wrote.',
  'duplicate-elements': 'An element that was appended once occurs twice in a list.',
  'cyclic-versions': 'The assumptions about the version order contradict each other.',
  G0: 'Write cycle: transactions overwrote each other, in a cycle of ww edges.',
  'missed-own-write':
    'A transaction wrote to a key, and then read the key without seeing that write.',
  G1a: 'Aborted read: a committed transaction read a write of an aborted one.',
  'dirty-update': 'A committed append builds on an aborted one.',
  'incompatible-order': 'Two reads of a list disagree: neither is a prefix of the other.',
  'reordered-appends': 'A list does not have the appends of a transaction in their order.',
  G1b: 'Intermediate read: a transaction read a version that its writer went on to change.',
  'future-read': 'A transaction read a value that it wrote only later.',
  G1c: 'Circular information flow: a cycle of ww and wr edges.',
  'lost-update': 'Two committed transactions read the same version of a key, and both wrote it.',
  'G-single': 'Read skew: a cycle with exactly one rw edge.',
  'non-monotonic-read': 'A transaction saw a write of another, and then missed one of its writes.',
  'fractured-read': 'A transaction saw some writes of another, but missed others.',
  'causality-violation': 'A transaction saw an effect, but missed a write that caused it.',
  'no-consistent-view': 'Every version order has a cycle with at most one rw edge.',
  'no-prefix-order': 'In no commit order does every transaction read from a prefix.',
  'no-snapshot-order': 'Every version order has a cycle that snapshot isolation forbids.',
  'G-nonadjacent': 'A cycle with several rw edges, no two in a row, such as a long fork.',
  internal: 'A read contradicts an earlier read or write of the same transaction.',
  'G2-item': 'Write skew: a cycle with two rw edges in a row.',
  'no-serial-order': 'No serial order of the transactions explains their reads.',
} as const

/** An anomaly that needs neither the order within processes nor real time. */
export type PlainAnomalyType = keyof typeof definitions

/** The anomalies that the search can find with the order within processes, and with real time. */
const processSearchTypes = [
  'fractured-read',
  'causality-violation',
  'no-prefix-order',
  'no-snapshot-order',
  'no-serial-order',
] as const
const realtimeSearchTypes = ['no-snapshot-order', 'no-serial-order'] as const

/** The name of an anomaly. Most names are Adya's or Elle's, and some are Quorate's own. */
export type AnomalyType =
  | PlainAnomalyType
  | `${CycleType | (typeof processSearchTypes)[number]}-process`
  | `${CycleType | (typeof realtimeSearchTypes)[number]}-realtime`

/** The most severe first. */
export const anomalyTypes: readonly AnomalyType[] = [
  ...(Object.keys(definitions) as PlainAnomalyType[]),
  ...[...cycleTypes, ...processSearchTypes].map((type) => `${type}-process` as const),
  ...[...cycleTypes, ...realtimeSearchTypes].map((type) => `${type}-realtime` as const),
]

/** Splits a type into its name without the suffix, and the suffix's index in {@link orders}. */
export function partsOf(type: AnomalyType): { plain: PlainAnomalyType; order: number } {
  const order = orders.findLastIndex((suffix) => type.endsWith(suffix))
  const length = type.length - (orders[order] as string).length
  return { plain: type.slice(0, length) as PlainAnomalyType, order }
}

const cycleShapes: Readonly<Record<CycleType, string>> = {
  G0: 'A cycle of ww edges',
  G1c: 'A cycle of ww and wr edges',
  'G-single': 'A cycle with exactly one rw edge, such as a stale read,',
  'G-nonadjacent': 'A cycle with several rw edges, no two in a row,',
  'G2-item': 'A cycle with two rw edges in a row',
}

export function definitionOf(type: AnomalyType): string {
  const { plain, order } = partsOf(type)
  if (order === 0) return definitions[plain]
  const needed = order === 1 ? 'the order within a process' : 'the order in real time'
  if (plain === 'fractured-read') {
    return 'A transaction missed a write of one that it read from, or that its process ran earlier.'
  }
  if (!Object.hasOwn(cycleShapes, plain))
    return `${definitions[plain].slice(0, -1)}, given ${needed}.`
  return `${cycleShapes[plain as CycleType]} that needs ${needed}.`
}
