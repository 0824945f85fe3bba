import type { OpeningEvent } from '@quorate/protocol-api/contract/check-world'
import type { NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Reply } from '@quorate/protocol-api/contract/output'

/** A check of one numbered rule in the README of an exercise. A rule may have several checks. */
export interface ExerciseRule<N extends AnyNode = AnyNode, Message = unknown> {
  /** The stage and the rule's number in it, such as `2.1`. */
  readonly rule: string
  /**
   * The first stage in which the rule is checked (default: the rule's own stage). Name an earlier stage only if a node
   * that has not implemented the rule yet passes the check. The check then catches a student who implements part of the
   * rule early, and gets it wrong.
   */
  readonly fromStage?: number
  /**
   * Called after every step of a node. The function calls the `expect` methods of `step` to state what the rule
   * demands. If the rule does not apply to the step, the function calls none of these methods.
   */
  check?(step: ExerciseStep<N, Message>): void
  /**
   * Called instead of `check` for a step that threw an error. If a breach of this rule explains the error, the function
   * returns what the rule demands.
   * @param isInApply whether `apply` threw while it rebuilt the node from its disk. During that recovery, `apply`
   * cannot use the host.
   */
  explain?(step: ExerciseStep<N, Message>, error: string, isInApply: boolean): string | false
}

/**
 * One step of a node in an exercise. A rule checks the step by calling the `expect` methods, and fails at the first
 * expectation that the step does not meet.
 */
export interface ExerciseStep<N extends AnyNode = AnyNode, Message = unknown> {
  readonly event:
    | { readonly kind: 'start' | 'restart' }
    | { readonly kind: 'timeout'; readonly timer: string }
    | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
    | { readonly kind: 'command'; readonly command: unknown; readonly request: RequestId }
  /** The node's state before the step. For a restart, this is the state before the crash. */
  readonly before: N
  readonly after: N
  /** The messages that the node sent. `disk` is the state that was on the disk when the message left. */
  readonly sent: readonly { readonly to: NodeId; readonly message: Message; readonly disk: N }[]
  readonly replies: readonly Reply[]
  /**
   * The successive states of the disk. The first is the state before the step. There is one more state for each record
   * that the step wrote.
   */
  readonly disks: readonly N[]
  /** The fields that are declared `durable`. */
  readonly durableFields: readonly string[]
  expect(holds: boolean, expected: string, happened: string): void
  /** @param text formats a value for the report */
  expectEqual<T>(name: string, actual: T, expected: T, text?: (value: T) => string): void
  expectFields(fields: Partial<N>): void
  expectUnchanged(...fields: (keyof N & string)[]): void
  /**
   * Expects that each node in `to` is sent a message of the given kind, and that every such message has the given
   * fields.
   */
  expectSent(to: readonly NodeId[], message: Partial<Message>): void
  expectNothingSent(): void
  /** Expects a timer to be in the given state. A timer that was `restarted` also counts as `running`. */
  expectTimer(timer: string, state: 'restarted' | 'running' | 'stopped' | 'unchanged'): void
}

/** An event of a scripted run in an exercise. */
export type ExerciseEvent<Message = unknown> =
  | OpeningEvent
  | {
      readonly deliver: readonly [from: NodeId, to: NodeId]
      /** The oldest message of this kind arrives. */
      readonly kind: string
      /** If true, the newest message of this kind arrives instead of the oldest. */
      readonly newest?: boolean
      /** If true, a copy of the message stays in flight. */
      readonly duplicate?: boolean
      /** Replaces the message with a different message that the rules would also have allowed the sender to send. */
      readonly change?: (message: Message) => Message
    }
