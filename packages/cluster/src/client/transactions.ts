import {
  type Compare,
  comparisons,
  comparisonTargets,
  type Operation,
  /** An atomic if-then-else: `do` runs if all conditions in `when` hold, and `otherwise` runs if not. */
  type Transaction as TransactionRequest,
} from '@quorate/state-machines/etcd'
import { BadRequestError } from './client-errors.ts'
import { type Entry, parseId, stored, storedKey, type Value, wholeNumber } from './entries.ts'

/**
 * A condition that compares one property of a key. For an absent key, the version and the revisions are 0, and every
 * comparison of the value fails.
 */
export type Condition = { readonly key: string; readonly is?: '=' | '!=' | '<' | '>' } & (
  | { readonly value: Value }
  | { readonly version: number }
  | { readonly createRevision: number }
  | { readonly modRevision: number }
)

/** The options of a put. */
export interface PutOptions {
  /** The key is deleted when this lease ends. */
  readonly lease?: { readonly id: string } | undefined
}

/** One operation of a transaction. */
export type Step =
  | ({ readonly put: string; readonly value: Value } & PutOptions)
  | { readonly get: string }
  | { readonly delete: string }

/** An atomic if-then-else over keys, as in etcd. */
export interface Transaction {
  readonly when?: readonly Condition[]
  /** The steps that run if all conditions hold. */
  readonly do?: readonly Step[]
  readonly otherwise?: readonly Step[]
}

/** The result of a transaction. */
export interface TransactionResult {
  /** Whether all conditions held. */
  readonly succeeded: boolean
  readonly revision: number
  /** The result of each `get` that ran, in order. */
  readonly entries: readonly (Entry | undefined)[]
}

const relations = new Map([
  ['=', comparisons.equal],
  ['!=', comparisons.notEqual],
  ['<', comparisons.less],
  ['>', comparisons.greater],
])

const targets = new Map([
  ['value', comparisonTargets.value],
  ['version', comparisonTargets.version],
  ['createRevision', comparisonTargets.create],
  ['modRevision', comparisonTargets.mod],
])

/** @throws BadRequestError */
export function transactionRequestOf(given: Transaction): TransactionRequest {
  const { when = [], do: steps = [], otherwise = [], ...rest } = given
  // A misspelled `when` must not turn into a write without conditions.
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined) {
    throw new BadRequestError(`a transaction has 'when', 'do' and 'otherwise', not '${unknown}'`)
  }
  return {
    compare: when.map(compareOf),
    success: steps.map(operationOf),
    failure: otherwise.map(operationOf),
  }
}

export function putOf(key: string, value: Value, { lease }: PutOptions) {
  return { key: storedKey(key), value: stored(value), lease: lease ? parseId(lease.id) : 0n }
}

function compareOf({ key, is = '=', ...compared }: Condition): Compare {
  const [[name, value] = [''], another] = Object.entries(compared)
  const target = targets.get(name)
  const result = relations.get(is)
  if (target === undefined || another !== undefined) {
    throw new BadRequestError(`a condition has a key and one of ${[...targets.keys()].join(', ')}`)
  }
  if (result === undefined) throw new BadRequestError(`'${is}' is not one of =, !=, <, >`)
  const operand = name === 'value' ? stored(value as Value) : wholeNumber(name, value as number)
  const compare: Partial<Compare> = { key: storedKey(key), target, result, [name]: operand }
  return compare as Compare
}

/** Omitted fields get their protobuf defaults. */
function operationOf(step: Step): Operation {
  if ('put' in step) return { requestPut: putOf(step.put, step.value, step) } as Operation
  if ('get' in step) return { requestRange: { key: storedKey(step.get) } } as Operation
  if ('delete' in step) return { requestDeleteRange: { key: storedKey(step.delete) } } as Operation
  throw new BadRequestError('a step is { put: KEY, value }, { get: KEY } or { delete: KEY }')
}
