import type { Checker, Moment, NodeId, Output, Violation } from '../model/index.ts'
import { type Examined, examined } from '../model/verdict.ts'

/**
 * Prefix order: every node commits its log in order and without gaps. Between restarts, the next index is the
 * previous one plus one, or follows a snapshot.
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
    if (latest && !isInOrder(latest.index, output)) {
      this.violation ??= {
        property: this.property,
        message: `node ${node} went from index ${latest.index} to index ${index}`,
        nodes: [node],
        events: [latest.event, moment.event],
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

export function isInOrder(
  lastIndex: number,
  { kind, index }: Extract<Output, { index: number }>,
): boolean {
  return kind === 'committed' ? index === lastIndex + 1 : index > lastIndex
}
