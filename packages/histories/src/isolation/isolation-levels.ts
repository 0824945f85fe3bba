import {
  type AnomalyType,
  type PlainAnomalyType,
  partsOf,
  type SearchType,
  searchTypes,
} from './anomalies.ts'

type Forbidden = readonly PlainAnomalyType[]

const readUncommitted: Forbidden = [
  'mismatched-completion',
  'garbage-read',
  'duplicate-elements',
  // Adya's model presupposes that a transaction sees its own writes.
  'missed-own-write',
  'cyclic-versions',
  'G0',
]
const readCommitted: Forbidden = [
  ...readUncommitted,
  'G1a',
  'dirty-update',
  'incompatible-order',
  'reordered-appends',
  'G1b',
  'future-read',
  'G1c',
]
const cursorStability: Forbidden = [...readCommitted, 'lost-update']
const monotonicAtomicView: Forbidden = [...readCommitted, 'non-monotonic-read']
const readAtomic: Forbidden = [...monotonicAtomicView, 'fractured-read', 'internal']
const causal: Forbidden = [...readAtomic, 'causality-violation']
const prefix: Forbidden = [...causal, 'no-prefix-order']
const consistentView: Forbidden = [
  ...cursorStability,
  'G-single',
  // A read that changes has both missed and seen another transaction, which is G-single.
  'internal',
  'non-monotonic-read',
  'fractured-read',
  'causality-violation',
  'no-consistent-view',
]
const snapshotIsolation: Forbidden = [
  ...consistentView,
  'G-nonadjacent',
  'no-prefix-order',
  'no-snapshot-order',
]
const serializable: Forbidden = [...snapshotIsolation, 'G2-item', 'no-serial-order']

/** What each level forbids, and the index in `orders` of the strongest order that its cycles may use. */
const levels = {
  'read-uncommitted': [readUncommitted, 0],
  'read-committed': [readCommitted, 0],
  'cursor-stability': [cursorStability, 0],
  'consistent-view': [consistentView, 0],
  'snapshot-isolation': [snapshotIsolation, 0],
  // It differs from serializable only in predicate reads, which these histories do not have.
  'repeatable-read': [serializable, 0],
  serializable: [serializable, 0],
  'strong-session-read-uncommitted': [readUncommitted, 1],
  'strong-session-read-committed': [readCommitted, 1],
  'strong-session-snapshot-isolation': [snapshotIsolation, 1],
  'strong-session-serializable': [serializable, 1],
  'strong-read-uncommitted': [readUncommitted, 2],
  'strong-read-committed': [readCommitted, 2],
  'strong-snapshot-isolation': [snapshotIsolation, 2],
  'strict-serializable': [serializable, 2],
} as const

/**
 * An isolation level that the checker can decide. `repeatable-read` follows Adya's definition, and not that of a
 * database vendor.
 */
export type IsolationLevel = keyof typeof levels

/** All isolation levels. If one level implies another, the weaker level comes first. */
export const isolationLevels = Object.keys(levels) as readonly IsolationLevel[]

/**
 * Models that are decided only on request. Those of Cerone, Bernardi and Gotsman (2015) ignore processes, as
 * in Elle. Their variants with the order within processes are those of Biswas and Enea (2019).
 */
const otherModels = {
  'monotonic-atomic-view': [monotonicAtomicView, 0],
  'read-atomic': [readAtomic, 0],
  'causal-cerone': [causal, 0],
  prefix: [prefix, 0],
  'parallel-snapshot-isolation': [consistentView, 0],
  'strong-session-read-atomic': [readAtomic, 1],
  'strong-session-causal': [causal, 1],
  'strong-session-prefix': [prefix, 1],
} as const

type DecidedModel = IsolationLevel | keyof typeof otherModels

/** Elle's models that forbid more than this checker can see, with what each is known to forbid. */
const boundedModels = {
  'monotonic-view': [readCommitted, 0],
  'monotonic-snapshot-read': [readCommitted, 0],
  'forward-consistent-view': [consistentView, 0],
  'update-serializable': [consistentView, 0],
  'update-atomic': [[...readAtomic, 'lost-update'], 0],
} as const

/** What a history can be checked against: an isolation level, or another transactional model. */
export type ConsistencyModel = DecidedModel | keyof typeof boundedModels

const models: Readonly<Record<ConsistencyModel, readonly [forbidden: Forbidden, order: number]>> = {
  ...levels,
  ...otherModels,
  ...boundedModels,
}

/** For a model that no search decides, a weaker one and a stronger one that are decided. */
const bounds: { readonly [Model in ConsistencyModel]?: readonly [DecidedModel, DecidedModel] } = {
  // Adya's level also forbids cycles on one key, of which only lost updates are looked for.
  'cursor-stability': ['read-committed', 'consistent-view'],
  'monotonic-view': ['read-committed', 'consistent-view'],
  'monotonic-snapshot-read': ['read-committed', 'snapshot-isolation'],
  'forward-consistent-view': ['consistent-view', 'snapshot-isolation'],
  'update-serializable': ['consistent-view', 'serializable'],
  'update-atomic': ['read-atomic', 'parallel-snapshot-isolation'],
}

/** The models that the checker decides, for messages that list them. */
export const decidedModels = [...isolationLevels, ...Object.keys(otherModels)]

const aliases: ReadonlyMap<string, ConsistencyModel> = new Map([
  ['strong-serializable', 'strict-serializable'],
  ['conflict-serializable', 'serializable'],
  ['causal', 'strong-session-causal'],
  ['pl-1', 'read-uncommitted'],
  ['pl-2', 'read-committed'],
  ['pl-cs', 'cursor-stability'],
  ['pl-2l', 'monotonic-view'],
  ['pl-msr', 'monotonic-snapshot-read'],
  ['pl-2+', 'consistent-view'],
  ['pl-fcv', 'forward-consistent-view'],
  ['pl-si', 'snapshot-isolation'],
  ['pl-2.99', 'repeatable-read'],
  ['pl-3u', 'update-serializable'],
  ['pl-3', 'serializable'],
  ['pl-ss', 'strict-serializable'],
  ['strong-session-pl-1', 'strong-session-read-uncommitted'],
  ['strong-session-pl-2', 'strong-session-read-committed'],
  ['strong-pl-1', 'strong-read-uncommitted'],
  ['strong-pl-2', 'strong-read-committed'],
])

/** Looks up a model by any of Elle's names for it, such as `serializable` or `PL-3`. */
export function consistencyModelOf(name: string): ConsistencyModel | undefined {
  const plain = name.trim().replace(/^:/, '').toLowerCase()
  return Object.hasOwn(models, plain) ? (plain as ConsistencyModel) : aliases.get(plain)
}

/** Whether a history with this anomaly violates the model. */
export function forbids(model: ConsistencyModel, type: AnomalyType): boolean {
  const [forbidden, maxOrder] = models[model]
  const { plain, order } = partsOf(type)
  return order <= maxOrder && forbidden.includes(plain)
}

/** The index in `orders` of the strongest order that the model respects. */
export function maxOrderOf(model: ConsistencyModel): number {
  return models[model][1]
}

/** A decided model whose violation shows that this one is violated. */
export function necessaryModel(model: ConsistencyModel): ConsistencyModel {
  return bounds[model]?.[0] ?? model
}

/** A decided model that must hold to show that this one does. */
export function sufficientModel(model: ConsistencyModel): ConsistencyModel {
  return bounds[model]?.[1] ?? model
}

/** Whether every history that satisfies one model is known to satisfy another. */
export function implies(stronger: ConsistencyModel, weaker: ConsistencyModel): boolean {
  const [forbidden, order] = models[sufficientModel(weaker)]
  const [strongerForbidden, strongerOrder] = models[stronger]
  return order <= strongerOrder && forbidden.every((type) => strongerForbidden.includes(type))
}

/** A kind of execution that the search looks for, named by the anomaly of having none. */
export type Criterion = SearchType

/** What the search must find to prove a model. Undefined if the model allows every stale read. */
export function criterionOf(model: ConsistencyModel): Criterion | undefined {
  return searchTypes.findLast((type) => models[model][0].includes(type))
}
