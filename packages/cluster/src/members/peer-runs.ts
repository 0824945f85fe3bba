import { directoryIdOf, type MemberIdentity } from '@quorate/core/members/member-identity'
import type { StartState } from '@quorate/core/members/unanimous-start'
import { bool, type Infer, type NodeId, option, struct, text } from '@quorate/core/model'
import { lacksRun, lastRunOf, Run, RunHistory } from './run-history.ts'
import type { Runs } from './runs-file.ts'

/** What a node tells a peer in the handshake, besides its identity. */
export const RunReport = struct({
  directory: text,
  history: RunHistory,
  /** The last run of the receiver that the sender has accepted. */
  accepted: option(Run),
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
    const { directory, history, accepted, start } = this.#runs
    return { directory, history, accepted: accepted.get(peer), haveAllMet: start === 'all met' }
  }

  /**
   * Why the two nodes must not talk; undefined if they may.
   *
   * Only a connection that this node has dialled is recorded, or can stop it. Messages reach a peer only over such a
   * connection, so a run that nobody has dialled has promised nothing. A stray copy that merely dials the members
   * therefore cannot make them refuse its original.
   */
  check(peer: NodeId, theirs: RunReport, isOutgoing: boolean): string | undefined {
    if (lacksRun(this.#runs.history, theirs.accepted)) {
      if (isOutgoing) this.#parts.refusedBy(peer)
      return refusalOf(this.#parts.identity().self)
    }
    if (lacksRun(theirs.history, this.#runs.accepted.get(peer))) return refusalOf(peer)
    if (isOutgoing) this.#accept(peer, theirs)
    return undefined
  }

  #accept(peer: NodeId, { directory, history }: RunReport): void {
    const identity = this.#parts.identity()
    // A peer that does not know this node shows no directory id in its identity, so it may still be an emptied one.
    if ((directoryIdOf(identity, peer) ?? directory) !== directory) return
    const run = lastRunOf(history)
    if (run === undefined || run.id === this.#runs.accepted.get(peer)?.id) return
    const members = identity.table.entries.map(({ node }) => node)
    const kept = [...this.#runs.accepted].filter(([node]) => members.includes(node))
    this.#change({ ...this.#runs, accepted: new Map(kept).set(peer, run) })
  }

  #change(runs: Runs): void {
    this.#parts.changed(runs)
    this.#runs = runs
  }
}

function refusalOf(node: NodeId): string {
  return `node ${node} has run with another copy of its data directory`
}
