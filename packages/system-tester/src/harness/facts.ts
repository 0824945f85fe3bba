import { excerptOf } from './message.ts'
import { parseReplicaFact, ReplicaFacts, type ReportTime } from './replica-facts.ts'
import type { OperatorKind } from './test-fault.ts'

export const oneLeaderPerTerm = 'at most one leader per term'

/** The word by which a node declares that it takes a kind of request. */
export const supportFor = { snapshot: 'snapshot', transfer: 'transfer', remove: 'members' } as const

const forms =
  '"leader 7", "stored INDEX TERM", "committed INDEX", "applied INDEX HASH", "supports snapshot transfer members", "event snapshot-taken", "always true NAME" and "sometimes false NAME"'

/** What a fact leads to: the triggers that it fires, or the end of the run. */
export type FactEffect =
  | { readonly triggers: readonly string[] }
  /** `why` follows the node's name. Without a property, the line is malformed. */
  | { readonly why: string; readonly property?: string }

/** What the nodes of a run have reported about themselves. */
export class Facts {
  /** The names of the assertions that must always hold. */
  readonly always = new Set<string>()
  /** For each of those, and for `oneLeaderPerTerm`, how many reports have confirmed it. */
  readonly confirmations = new Map<string, number>()
  /** For each assertion that must sometimes hold, whether it has. */
  readonly sometimes = new Map<string, boolean>()
  /** The node that has reported the highest term. */
  leader: string | undefined
  readonly replicas = new ReplicaFacts()
  readonly #supported = new Set<string>()
  readonly #leaders = new Map<bigint, string>()
  #highestTerm = -1n

  /** The number of terms that some node has reported to lead. */
  get terms(): number {
    return this.#leaders.size
  }

  supports(kind: OperatorKind): boolean {
    return this.#supported.has(supportFor[kind])
  }

  /** The number of terms that a node has reported to lead. */
  termsLedBy(node: string): number {
    return [...this.#leaders.values()].filter((leader) => leader === node).length
  }

  /** @param text the rest of the line after the marker */
  note(node: string, text: string, hasHeardPeer = false, when?: ReportTime): FactEffect {
    const ofReplica = parseReplicaFact(text)
    if (ofReplica)
      return this.replicas.note(node, ofReplica, hasHeardPeer, when) ?? { triggers: [] }
    if (/^supports( (snapshot|transfer|members))+$/.test(text)) {
      for (const word of text.split(' ')) this.#supported.add(word)
      return { triggers: [] }
    }
    const [, term] = /^leader (\d+)$/.exec(text) ?? []
    if (term !== undefined) return this.#noteLeader(node, BigInt(term))
    const [, event] = /^event ([a-z][a-z0-9-]*)$/.exec(text) ?? []
    if (event !== undefined) return { triggers: [`event-${event}`, 'fact'] }
    const [, kind, truth, rest = ''] =
      /^(always|sometimes) ([Tt]rue|[Ff]alse) (.+)$/.exec(text) ?? []
    const holds = truth?.toLowerCase() === 'true'
    const name = excerptOf(rest)
    if (kind === 'sometimes') this.sometimes.set(name, holds || this.sometimes.get(name) === true)
    else if (kind === 'always' && holds) {
      this.always.add(name)
      this.confirmations.set(name, (this.confirmations.get(name) ?? 0) + 1)
    } else if (kind === 'always') return { property: name, why: 'reported that this is false' }
    else
      return {
        why: `reported a malformed fact: ${excerptOf(text)}. The forms are ${forms}, where indexes and terms are integers from 0`,
      }
    return { triggers: [] }
  }

  #noteLeader(node: string, term: bigint): FactEffect {
    const other = this.#leaders.get(term)
    if (other === node) return { triggers: [] }
    if (other !== undefined)
      return { property: oneLeaderPerTerm, why: `leads term ${term}, and so did ${other}` }
    this.#leaders.set(term, node)
    // A single report has nothing to contradict.
    if (this.terms > 1) this.confirmations.set(oneLeaderPerTerm, this.terms)
    if (term > this.#highestTerm) [this.#highestTerm, this.leader] = [term, node]
    return this.replicas.noteLeader(node, term) ?? { triggers: ['elected', 'fact'] }
  }
}
