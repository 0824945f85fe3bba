import { utf8Bytes } from '@quorate/primitives/utf8'
import { decisionChecker } from '@quorate/properties/specification/decision-monitors'
import type { NodeId } from '@quorate/protocol-api'
import { Snowball, type SnowballMessage } from '@quorate/protocols/snow/snowball'
import { Cluster } from '../../kit/cluster.ts'
import type { Value } from '../../kit/values.ts'

const nodeCount = 50
/** The node whose polls the picture shows. */
export const watched = 24

const colourOf = { A: 'blue', B: 'red' } as const
const valueFor = (colour: string): Value => (colour === colourOf.A ? 'A' : 'B')

export interface Answer {
  readonly node: NodeId
  readonly value: Value
}

export type Split = { readonly [value in Value]: number }

interface PopulationOptions {
  readonly seed: number
  readonly byzantine?: readonly NodeId[]
  readonly parameters?: { readonly [name: string]: number }
}

/** Fifty Snowball nodes. Each always has a poll under way, whose queries wait until the reader lets it poll. */
export class Population {
  readonly cluster: Mailboxes
  readonly correct: readonly NodeId[]
  /** How the correct nodes were split at the start, and after each round. */
  readonly splits: Split[] = []
  /** The watched node's last poll. A node that was drawn twice is in it twice. */
  sample: readonly Answer[] = []
  /** What the Byzantine nodes answer. */
  lie: Value | undefined

  constructor(options: PopulationOptions) {
    const checkers = [decisionChecker('agreement')]
    this.cluster = new Mailboxes({ ...options, nodeClass: Snowball, nodes: nodeCount, checkers })
    this.correct = [...this.cluster.living.keys()]
    for (const id of this.correct) {
      // A chessboard, on which one more node prefers A.
      const isA = (id + Math.floor(id / 10)) % 2 === 0 || id === 1
      const value = utf8Bytes(colourOf[isA ? 'A' : 'B'])
      this.cluster.propose(id, { kind: 'propose', value }, { client: id, sequence: 1 })
    }
    this.splits.push(this.split())
  }

  get rounds(): number {
    return this.splits.length - 1
  }

  get haveConflict(): boolean {
    return this.cluster.violation('agreement') !== undefined
  }

  get undecided(): NodeId[] {
    return this.correct.filter((id) => !this.cluster.node(id).isDecided)
  }

  preferenceOf(id: NodeId): Value {
    return valueFor(this.cluster.node(id).preference)
  }

  split(nodes: readonly NodeId[] = this.correct): Split {
    const A = nodes.filter((id) => this.preferenceOf(id) === 'A').length
    return { A, B: nodes.length - A }
  }

  /** Every undecided node completes one poll. */
  playRound(): void {
    for (const id of this.undecided) this.poll(id)
    this.splits.push(this.split())
  }

  poll(id: NodeId): void {
    const { cluster } = this
    const node = cluster.node(id)
    const { poll } = node
    const answers = cluster.take(id).map(({ to, message }) => {
      cluster.hand({ from: id, to, message })
      const colour = cluster.answer?.colour ?? colourOf[this.lie as Value]
      cluster.answer = undefined
      return { node: to, votes: node.awaited.get(to) ?? 0, choice: colour }
    })
    if (id === watched)
      this.sample = [...node.answers.values(), ...answers].flatMap((answer) =>
        new Array<Answer>(answer.votes).fill({ node: answer.node, value: valueFor(answer.choice) }),
      )
    for (const { node: from, choice: colour } of answers)
      cluster.hand({ from, to: id, message: { kind: 'answer', poll, colour } })
    // A node that has drawn only itself concludes its poll on a timer.
    if (answers.length === 0) cluster.timeout(id, 'poll')
  }
}

type Query = { readonly to: NodeId; readonly message: SnowballMessage }

/** A round has about 1,600 messages, too many to encode each and to search for it in one list. */
class Mailboxes extends Cluster<Snowball, SnowballMessage> {
  /** The answer that was sent last. */
  answer: SnowballMessage | undefined
  readonly #queries = new Map<NodeId, Query[]>()

  override sent(from: NodeId, to: NodeId, message: SnowballMessage): void {
    if (message.kind === 'answer') this.answer = message
    else if (this.#queries.get(from)?.push({ to, message }) === undefined)
      this.#queries.set(from, [{ to, message }])
  }

  /** Removes and returns the queries of a node. */
  take(from: NodeId): Query[] {
    return this.#queries.get(from)?.splice(0) ?? []
  }
}
