import type { Micros, NodeId } from '@quorate/protocol-api'

/**
 * What is recorded for a protocol without a presentation. Several steps can happen at one instant, so its lists refer
 * to steps by their indexes. The index -1 stands for the time before the window.
 */
export interface FieldRecording {
  /** For each node, the fields of its schema. */
  readonly nodes: readonly (readonly RecordedField[])[]
  readonly monitors: readonly RecordedMonitor[]
  /** The clients' requests and the nodes' replies, in the order of their steps. */
  readonly clientMessages: readonly ClientMessage[]
  readonly clients: number
}

/** A field of a node or of a monitor. */
export interface RecordedField {
  /** Its name in the protocol's source. Empty if a monitor's whole state is one value, such as a map. */
  readonly name: string
  /** Set if the field survives a crash. */
  readonly isDurable?: true
  /** The value that its type starts with, as text. */
  readonly initial: string
  /** Each value as text, with the step that set it. The first is the value at the start of the window. */
  readonly values: readonly { readonly step: number; readonly text: string }[]
}

/** The state of a monitor that the protocol declares. */
export interface RecordedMonitor {
  readonly property: string
  readonly fields: readonly RecordedField[]
}

/** A request from a client to a node, or a node's reply. */
export interface ClientMessage {
  readonly kind: 'request' | 'reply' | 'refusal'
  readonly client: number
  readonly node: NodeId
  /** Equal for all attempts of one request, and for their replies. */
  readonly request: string
  /** The command, the result, or the reason of a refusal. */
  readonly text: string
  /** The step in which the node receives the request, or sends the reply. */
  readonly step: number
  readonly atMicros: Micros
  /** When a reply reaches its client. Undefined if it does not arrive in this window. */
  readonly arrival?: { readonly step: number; readonly atMicros: Micros }
}
