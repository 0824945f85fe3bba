import type { History } from '../history.ts'
import {
  type Contradiction,
  equivalenceClassOf,
  type HistoryPart,
  impossible,
  type SearchPurpose,
  type SequentialModel,
  type Specification,
} from './model.ts'
import { TupleNumbers } from './tuple-numbers.ts'

/** The model without its partitioning, so that all operations are linearized together. */
export function withoutPartitioning<Command, Result>(
  model: SequentialModel<Command, Result>,
): SequentialModel<Command, Result> {
  return {
    partition: (operations) => [{ name: 'history', operations }],
    specify: (operations) => new JointStates(operations, model),
  }
}

/** A partition with its own model, and the indexes of its operations in the whole history. */
interface JointPart {
  readonly name: string
  readonly specification: Specification
  readonly operations: History<unknown, unknown>
}

/** The product of several partitions: a state is the id of the tuple of their states. */
class JointStates implements Specification {
  readonly initial: number
  private readonly parts: readonly JointPart[]
  /** By operation: its partition, and its index there. */
  private readonly partOf: Int32Array
  private readonly numberInPart: Int32Array
  private readonly states: TupleNumbers

  constructor(operations: History<unknown, unknown>, model: SequentialModel<unknown, unknown>) {
    const parts: readonly HistoryPart<unknown, unknown>[] = model.partition(operations)
    this.parts = parts.map((part) => ({ ...part, specification: model.specify(part.operations) }))
    this.partOf = new Int32Array(operations.length)
    this.numberInPart = new Int32Array(operations.length)
    const numbers = new Map(operations.map((operation, number) => [operation, number]))
    for (const [part, { operations: own }] of parts.entries()) {
      for (const [number, operation] of own.entries()) {
        this.partOf[numbers.get(operation) as number] = part
        this.numberInPart[numbers.get(operation) as number] = number
      }
    }
    this.states = new TupleNumbers(parts.length)
    for (const [part, { specification }] of this.parts.entries()) {
      this.states.next[part] = specification.initial
    }
    this.initial = this.states.numberOfNext()
  }

  get bytes(): number {
    const { bytesForNext } = this.states
    return this.parts.reduce((bytes, part) => bytes + part.specification.bytes, bytesForNext)
  }

  describe(state: number): string {
    return this.parts
      .map(({ name, specification }, part) => {
        return `${name}: ${specification.describe(this.states.word(state, part))}`
      })
      .join(', ')
  }

  step(state: number, operation: number): number {
    const part = this.partOf[operation] as number
    const before = this.states.word(state, part)
    const after = this.of(operation).step(before, this.numberInPart[operation] as number)
    if (after === impossible) return impossible
    if (after === before) return state
    this.states.copyToNext(state)
    this.states.next[part] = after
    return this.states.numberOfNext()
  }

  isPure(operation: number): boolean {
    return this.of(operation).isPure(this.numberInPart[operation] as number)
  }

  equivalenceClass(operation: number): number {
    const own = equivalenceClassOf(this.of(operation), this.numberInPart[operation] as number)
    return own * this.parts.length + (this.partOf[operation] as number)
  }

  /** Never decides: partitions are joined only if each is linearizable alone. */
  decide(): Contradiction | undefined {
    return undefined
  }

  beginSearch(_operations: History<unknown, unknown>, purpose: SearchPurpose): void {
    for (const { specification, operations } of this.parts) {
      specification.beginSearch?.(operations, purpose)
    }
  }

  take(operation: number): void {
    this.of(operation).take(this.numberInPart[operation] as number)
  }

  putBack(operation: number): void {
    this.of(operation).putBack(this.numberInPart[operation] as number)
  }

  isDeadEnd(state: number, operation: number): boolean {
    const own = this.states.word(state, this.partOf[operation] as number)
    return this.of(operation).isDeadEnd(own, this.numberInPart[operation] as number)
  }

  /** Never: an operation does not change the other partitions. */
  overwrites(): boolean {
    return false
  }

  isUnseen(): boolean {
    return false
  }

  private of(operation: number): Specification {
    return (this.parts[this.partOf[operation] as number] as JointPart).specification
  }
}
