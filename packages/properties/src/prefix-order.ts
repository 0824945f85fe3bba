import type { Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'

/**
 * Prefix order: every node commits its log in order and without gaps. Between restarts, the next index is the
 * previous one plus one, or follows a snapshot. No entry has an index below 1.
 */
export class PrefixOrder implements Checker {
  readonly property = 'prefix order'
  readonly kind = 'safety'
  violation: Violation | undefined
  private commits = 0
  /** The last index that a node committed since it last started. */
  private readonly latest: ({ index: number; event: number } | undefined)[] = []

  get examined(): Examined {
    return examined(this.commits, 'commit')
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'committed' && output.kind !== 'restored') return
    const latest = this.latest[node]
    const { index } = output
    this.commits++
    const flaw = orderFlaw(latest?.index, output)
    if (flaw) {
      this.violation ??= {
        property: this.property,
        message: `node ${node} ${flaw}`,
        nodes: [node],
        events: latest ? [latest.event, moment.event] : [moment.event],
      }
    }
    if (!latest) this.latest[node] = { index, event: moment.event }
    else {
      latest.index = index
      latest.event = moment.event
    }
  }

  crashed(node: NodeId): void {
    this.latest[node] = undefined
  }
}

/**
 * How an output breaks prefix order, if it does.
 * @param lastIndex undefined if this is the node's first output since it started. A node may start from a snapshot of
 * its own, which it does not output, so any index of the log may come first.
 */
export function orderFlaw(
  lastIndex: number | undefined,
  { kind, index }: Extract<Output, { index: number }>,
): string | undefined {
  if (kind === 'committed' && index < 1)
    return `committed index ${index}, but a log begins at index 1`
  if (lastIndex === undefined) return undefined
  const isInOrder = kind === 'committed' ? index === lastIndex + 1 : index > lastIndex
  return isInOrder ? undefined : `went from index ${lastIndex} to index ${index}`
}
