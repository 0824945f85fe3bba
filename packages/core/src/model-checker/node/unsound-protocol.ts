import type { NodeId } from '../../model/identity.ts'
import type { LocalEventKind } from './local-event.ts'

/** Each kind of event, phrased to follow "when". */
const eventWords: { readonly [K in LocalEventKind]: string } = {
  deliver: 'a message arrives',
  timeout: 'a timer fires',
  propose: 'a client asks',
  mine: 'it finds a block',
  sync: 'a write becomes durable',
  crash: 'it crashes',
  restart: 'it starts',
}

/**
 * Thrown for a protocol whose steps are not a pure function of its declared state and the event. Steps are
 * run once and cached, so no result could be trusted.
 */
export class UnsoundProtocol extends RangeError {
  override readonly name = 'UnsoundProtocol'

  /** A step had a different effect when it was rerun. */
  static ofUnsteady(node: NodeId, event: LocalEventKind): UnsoundProtocol {
    return new UnsoundProtocol(
      `node ${node} does not always do the same in the same state when ${eventWords[event]}: a step may depend on nothing but the node's declared state, the event and the host`,
    )
  }

  /** A step mutated a shared value. */
  static ofChanged(node: NodeId, what: string, event: LocalEventKind): UnsoundProtocol {
    return new UnsoundProtocol(
      `node ${node} changes ${what} when ${eventWords[event]}: make a copy of bytes, and change that`,
    )
  }

  /** The schema's equality ignores part of a value. */
  static ofEquality(): UnsoundProtocol {
    return new UnsoundProtocol(
      'the schema takes two values for equal that its codec writes as different ones',
    )
  }
}
