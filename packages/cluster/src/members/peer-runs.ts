import { bool, type Infer, list, type NodeId, struct } from '@quorate/protocol-api'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { StartState } from '@quorate/protocols/members/unanimous-start'
import { lacksRun, lastRunOf, Run, RunHistory, withAccepted } from './run-history.ts'
import type { Runs } from './runs-file.ts'

/** What a node tells a peer in the handshake, besides its identity. */
export const RunReport = struct({
  history: RunHistory,
  /** The runs of the receiver that the sender has accepted. */
  accepted: list(Run),
  haveAllMet: bool,
})
export type RunReport = Infer<typeof RunReport>

export interface PeerRunsParts {
  identity(): MemberIdentity
  /** Must make the runs durable. */
  changed(runs: Runs): void
  /** A peer has accepted a run of this member that this directory lacks. */
  refusedBy(peer: NodeId): void
}

/** Refuses a peer whose directory's history lacks the last run that this node has accepted. */
export class PeerRuns {
  #runs: Runs
  readonly #parts: PeerRunsParts
  /** The id of the run that each peer has shown in the latest handshake of each direction. */
  readonly #shown = { outgoing: new Map<NodeId, number>(), incoming: new Map<NodeId, number>() }

  constructor(runs: Runs, parts: PeerRunsParts) {
    this.#runs = runs
    this.#parts = parts
  }

  get runs(): Runs {
    return this.#runs
  }

  setStart(start: StartState): void {
    this.#change({ ...this.#runs, start })
  }

  reportFor(peer: NodeId): RunReport {
    const { history, accepted, start } = this.#runs
    return {
      history,
      accepted: accepted.get(peer) ?? [],
      haveAllMet: start === 'all met',
    }
  }

  /** Why the two nodes must not talk; undefined if they may. Only a peer that this node has dialled can stop it. */
  check(peer: NodeId, theirs: RunReport, isOutgoing: boolean): string | undefined {
    if (lacksRun(this.#runs.history, theirs.accepted)) {
      if (isOutgoing) this.#parts.refusedBy(peer)
      return refusalOf(this.#parts.identity().self)
    }
    if (lacksRun(theirs.history, this.#runs.accepted.get(peer))) return refusalOf(peer)
    this.#met(peer, theirs, isOutgoing)
    return undefined
  }

  /**
   * Accepts a run once it is connected in both directions, since only then can it answer this node, and so promise
   * anything. A stray copy that merely dials the members therefore cannot make them refuse its original.
   */
  #met(peer: NodeId, { history }: RunReport, isOutgoing: boolean): void {
    const run = lastRunOf(history)
    if (run === undefined) return
    const { outgoing, incoming } = this.#shown
    const shown = isOutgoing ? outgoing : incoming
    shown.set(peer, run.id)
    const earlier = this.#runs.accepted.get(peer)
    if (outgoing.get(peer) !== incoming.get(peer) || run.id === earlier?.at(-1)?.id) return
    const members = this.#parts.identity().table.entries.map(({ node }) => node)
    const kept = [...this.#runs.accepted].filter(([node]) => members.includes(node))
    this.#change({ ...this.#runs, accepted: new Map(kept).set(peer, withAccepted(run, earlier)) })
  }

  #change(runs: Runs): void {
    this.#parts.changed(runs)
    this.#runs = runs
  }
}

function refusalOf(node: NodeId): string {
  return `node ${node} has run with another copy of its data directory`
}
