import type { NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { Output, Reply } from '@quorate/protocol-api/contract/output'
import type { View } from '@quorate/protocol-api/contract/schema/type'

/** One event of a path, as plain data that can be printed and replayed. */
export type Step = StepEvent & {
  /**
   * Set if the second copy of a twin takes the step. If each copy talks to a fixed set of nodes, a delivery does not
   * need this field, because the sender determines which copy receives the message.
   */
  readonly copy?: 'second'
  /** The random values that the step drew, if more than one value was possible. */
  readonly drawn?: readonly number[]
}

/** A message in flight. */
export interface EnvelopeView {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: View
  /** Set if it is for the second copy of a twin without fixed sides. */
  readonly copy?: 'second'
}

/** The effects of a node's step, apart from the change to its state. */
export interface StepEffects {
  /** The messages that the node sent. */
  readonly sent: readonly EnvelopeView[]
  readonly outputs: readonly Output[]
  readonly replies: readonly Reply[]
  /** @internal The records that the node appended to its write-ahead log, if any. */
  readonly written?: readonly unknown[]
  /** @internal The client's request that the node received, if any. */
  readonly invoked?: { readonly request: RequestId; readonly command: unknown }
}

type StepEvent =
  | ({
      readonly kind: 'deliver' | 'lose' | 'duplicate'
      /** Set if the message is lost because its sender has crashed, whatever the channels guarantee. */
      readonly withSender?: true
    } & EnvelopeView)
  | { readonly kind: 'timeout'; readonly node: NodeId; readonly timer: string }
  | {
      readonly kind: 'propose'
      readonly node: NodeId
      /** The command's index in the list of commands. */
      readonly place: number
      readonly command: View
      /** Set if the command is not in that list. `place` is then the length of the list. */
      readonly request?: RequestId
      /** For a membership change or a repeat that the deep search has added: the command's bytes, in hexadecimal. */
      readonly encoded?: string
    }
  /** `mine`: a miner finds a block. `sync`: the oldest record that was not durable becomes durable. `restart`: a crashed node restarts. */
  | { readonly kind: 'mine' | 'sync' | 'restart'; readonly node: NodeId }
  | {
      readonly kind: 'crash'
      readonly node: NodeId
      /** The number of unsynced records that survive. */
      readonly survivors: number
    }
  /** A Byzantine node sends a message that its code would not send. */
  | {
      readonly kind: 'lie'
      readonly node: NodeId
      readonly to: NodeId
      readonly message: View
      /** The message in its wire format, in hexadecimal. */
      readonly encoded: string
      /** How it differs from a message that was really sent, such as `changes vote.view (1 → 2)`. */
      readonly change: string
    }

/** Describes a step in one line: `node 1 receives from 0: vote {"candidate":1}`. */
export function describeStep(step: Step): string {
  const drawn = step.drawn ? `, drawing ${step.drawn.join(' and ')}` : ''
  const where = step.copy === 'second' ? 'in its second copy, ' : ''
  return where + describeEvent(step) + drawn
}

function describeEvent(step: Step): string {
  switch (step.kind) {
    case 'deliver':
      return `node ${step.to} receives from ${step.from}: ${describeView(step.message)}`
    case 'lose':
      return `lost ${step.withSender ? 'with its sender ' : ''}on the way from ${step.from} to ${step.to}: ${describeView(step.message)}`
    case 'duplicate':
      return `duplicated on the way from ${step.from} to ${step.to}: ${describeView(step.message)}`
    case 'timeout':
      return `node ${step.node}'s ${step.timer} timer fires`
    case 'propose':
      return `node ${step.node} receives the request ${describeView(step.command)}`
    case 'mine':
      return `node ${step.node} finds a block`
    case 'sync':
      return `node ${step.node}'s oldest write reaches the disk`
    case 'crash':
      return `node ${step.node} crashes${describeSurvivors(step.survivors)}`
    case 'restart':
      return `node ${step.node} restarts`
    case 'lie':
      return `node ${step.node} lies to node ${step.to} (it ${step.change}): ${describeView(step.message)}`
  }
}

function describeSurvivors(survivors: number): string {
  if (survivors === 0) return ''
  return survivors === 1
    ? ', its oldest write survives'
    : `, its ${survivors} oldest writes survive`
}

/** A message or command by its kind, then its fields. */
function describeView(view: View): string {
  if (typeof view !== 'object' || view === null || Array.isArray(view)) return JSON.stringify(view)
  const { kind, ...fields } = view
  const rest = Object.keys(fields).length === 0 ? '' : ` ${JSON.stringify(fields)}`
  return typeof kind === 'string' ? kind + rest : JSON.stringify(view)
}

/** Equal for envelopes that read the same. */
export function envelopeKey({ from, to, copy, message }: EnvelopeView): string {
  return JSON.stringify([from, to, copy, message])
}
