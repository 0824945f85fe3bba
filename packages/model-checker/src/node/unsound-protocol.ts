import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { LocalEventKind } from './local-event.ts'

/** Each kind of event, phrased to follow "when". */
const eventPhrases: { readonly [K in LocalEventKind]: string } = {
  deliver: 'a message arrives',
  timeout: 'a timer fires',
  propose: 'a client submits a command',
  mine: 'it finds a block',
  sync: 'a write becomes durable',
  crash: 'it crashes',
  restart: 'it starts',
}

/**
 * Thrown for a protocol whose steps are not a pure function of its declared state and the event. The model checker runs
 * each step once and caches it, so for such a protocol no result could be trusted.
 */
export class UnsoundProtocol extends RangeError {
  override readonly name = 'UnsoundProtocol'

  /** A step had a different effect when it was rerun. @internal */
  static ofUnsteady(node: NodeId, event: LocalEventKind): UnsoundProtocol {
    return new UnsoundProtocol(
      `node ${node} is not deterministic when ${eventPhrases[event]}: a step may depend only on the node's declared state, the event and the host`,
    )
  }

  /** A step mutated a shared value. @internal */
  static ofChanged(node: NodeId, what: string, event: LocalEventKind): UnsoundProtocol {
    return new UnsoundProtocol(
      `node ${node} mutates ${what} when ${eventPhrases[event]}: copy a byte array before changing it`,
    )
  }

  /** The schema's equality ignores part of a value. @internal */
  static ofEquality(): UnsoundProtocol {
    return new UnsoundProtocol(
      'the schema treats two values as equal, but its codec encodes them differently',
    )
  }
}
