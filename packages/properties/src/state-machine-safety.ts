import type { Checker, Moment, NodeId, Output, RequestId, Violation } from '@quorate/protocol-api'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { compared } from './compared.ts'
import { FirstSeen } from './first-seen.ts'
import { PackedBytes } from './packed-bytes.ts'

const termFact = 0
const clientFact = 1
const sequenceFact = 2

/**
 * State-machine safety: if a node has committed an entry at an index, no node ever commits another
 * there (Ongaro and Ousterhout 2014, figure 3). The whole history counts, crashed nodes included.
 */
export class StateMachineSafety implements Checker {
  readonly property = 'state-machine safety'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly lastIndexes: number[] = []
  /** By index: the first entry committed there, and the node that committed it. */
  private readonly commands = new PackedBytes()
  private readonly first = new FirstSeen(3)

  get examined(): Examined {
    return compared(this.lastIndexes, 'entry', 'entries')
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'committed' || this.violation) return
    const { index, command, request } = output
    if (index >= (this.lastIndexes[node] ?? 0)) this.lastIndexes[node] = index || 1
    // A user's protocol may never have been type-checked.
    const term = output.term ?? 0
    if (!this.first.has(index)) {
      this.first.noteFact(index, termFact, term)
      if (request) {
        this.first.noteFact(index, clientFact, request.client)
        this.first.noteFact(index, sequenceFact, request.sequence)
      }
      this.commands.set(index, command)
      this.first.note(index, node, moment.event)
      return
    }
    const firstTerm = this.first.factAt(index, termFact)
    const isSame = firstTerm === term && this.commands.isSame(index, command)
    if (isSame && !this.isOtherRequest(index, request)) return
    const firstNode = this.first.nodeAt(index)
    this.violation = {
      property: this.property,
      message: `node ${node} committed a different entry at index ${index} (term ${term}) than node ${firstNode} (term ${firstTerm})`,
      nodes: [firstNode, node],
      events: [this.first.eventAt(index), moment.event],
    }
  }

  /** Two requests are different entries even if their commands are equal. */
  private isOtherRequest(index: number, request: RequestId | undefined): boolean {
    const client = this.first.factAt(index, clientFact)
    if (!request || Number.isNaN(client)) return false
    return request.client !== client || request.sequence !== this.first.factAt(index, sequenceFact)
  }
}
