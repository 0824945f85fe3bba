import type { NodeId } from '@quorate/protocol-api'
import { HotStuff } from '@quorate/protocols/hotstuff/hotstuff'
import type { Block, HotStuffMessage } from '@quorate/protocols/hotstuff/hotstuff.messages'
import { Cluster } from '../../kit/cluster.ts'
import type { Game } from '../../kit/game.ts'
import { requestOf } from '../bft/client-requests.ts'

/** Three blocks come before A, so that there is one at every stage from the start. */
export const viewOfA = 4
/** Enough to commit A whichever leader crashes. */
export const maxBlocks = viewOfA + 5

export type Stage = 'proposed' | 'certified' | 'locked' | 'committed'

/**
 * Four correct HotStuff nodes, whose next leader is always one vote short of a certificate. The moves are
 * `vote2`, which delivers that vote, `crash` for the next leader, and `timeout`.
 */
export class Pipeline {
  readonly cluster = new Cluster<HotStuff, HotStuffMessage>({ nodeClass: HotStuff, nodes: 4 })
  narration =
    'Node 0 has proposed {A} in view 4. The votes go to node 1, the next leader, which needs one more.'

  constructor() {
    this.#submitFor(1)
    this.#spreadBlock()
    while (this.#tip.view < viewOfA) {
      this.cluster.deliver()
      this.#spreadBlock()
    }
  }

  /** Every node that is up has received the same blocks, so any of them speaks for all. */
  get #node(): HotStuff {
    return [...this.cluster.living.values()][0] as HotStuff
  }

  get blocks(): Block[] {
    return this.#node.blocksInOrder()
  }

  get #tip(): Block {
    return this.blocks.at(-1) as Block
  }

  get nextLeader(): NodeId {
    return this.#node.leaderOf(this.#tip.view + 1)
  }

  /** The view of the latest block that has reached a stage, or 0. */
  viewAt(stage: Stage): number {
    const { genericQC, lockedQC, executed } = this.#node
    const marks = {
      proposed: this.#tip,
      certified: genericQC,
      locked: lockedQC,
      committed: executed,
    }
    return marks[stage].view
  }

  /** Whose votes for the latest block the next leader has counted. */
  get counted(): NodeId[] {
    const votes = this.cluster.living.get(this.nextLeader)?.votes ?? []
    return [...votes].flatMap(([voter, { view }]) => (view === this.#tip.view ? [voter] : []))
  }

  /** Whose votes are still on their way to it. */
  get inFlight(): NodeId[] {
    return this.cluster.inFlight.map(({ from }) => from)
  }

  /** In how many consecutive views, from A's at the earliest up to this one, a block was proposed. */
  runEndingIn(view: number): number {
    return view >= viewOfA && this.#node.tree.has(view) ? 1 + this.runEndingIn(view - 1) : 0
  }

  moves(): string[] {
    const { cluster } = this
    if (this.blocks.length === maxBlocks) return []
    if (!cluster.isUp(this.nextLeader)) return ['timeout']
    const votes = this.inFlight.map((voter) => `vote${voter}`)
    return cluster.living.size === cluster.nodes.length ? [...votes, 'crash'] : votes
  }

  play(move: string): void {
    const { cluster, nextLeader } = this
    if (move === 'crash') {
      cluster.crash(nextLeader)
      cluster.drop()
      this.narration = `Node ${nextLeader} {fault:has crashed}, and the votes that it had collected are lost. The others wait for its block.`
      return
    }
    const committedBefore = this.viewAt('committed')
    if (move === 'timeout') this.#skipView()
    else cluster.deliver(({ from }) => move === `vote${from}`)
    this.#spreadBlock()
    this.narration = this.#describe(committedBefore, move === 'timeout')
    if (this.moves().includes('timeout')) this.narration += ' It is the crashed node’s turn again.'
  }

  /** A client sends a command in time for the block of this view. */
  #submitFor(view: number): void {
    const request = requestOf(this.cluster.signatures, view, view === viewOfA ? 'A' : 'other')
    for (const id of this.cluster.living.keys())
      this.cluster.propose(id, { kind: 'execute', ...request }, request)
  }

  /** The first timeout ends the view that was voted on, and the second that of the crashed leader. */
  #skipView(): void {
    const { cluster } = this
    const skipped = this.#tip.view + 1
    for (const view of [skipped - 1, skipped]) {
      for (const [id, node] of cluster.living)
        if (node.curView === view) cluster.timeout(id, 'view')
      cluster.deliverAll(({ message }) => message.kind === 'newView')
    }
  }

  /** Delivers the new block, and all votes for it but the one that would complete its certificate. */
  #spreadBlock(): void {
    const { cluster } = this
    cluster.deliverAll(({ message }) => message.kind === 'generic')
    const { view } = this.#tip
    cluster.drop(
      ({ to, message }) => message.kind !== 'vote' || message.view !== view || !cluster.isUp(to),
    )
    // The next leader has counted its own vote.
    cluster.deliver()
    this.#submitFor(view + 1)
  }

  #describe(committedBefore: number, hasTimedOut: boolean): string {
    const name = (stage: Stage) =>
      this.viewAt(stage) === viewOfA ? '{A}' : `the block of view ${this.viewAt(stage)}`
    const hasCommitted = this.viewAt('committed') > committedBefore
    const isAncestor = committedBefore < viewOfA && this.viewAt('committed') > viewOfA
    const committed = `${name('committed')}${isAncestor ? ', and {A} with it' : ''}`
    if (hasTimedOut) {
      const effect = hasCommitted ? `, which commits ${committed}` : ''
      return `The nodes time out, and send their votes to everyone. That still makes a certificate${effect}. Then they {fault:skip view ${this.#tip.view - 1}}.`
    }
    if (hasCommitted)
      return `**One certificate did three jobs.** It certified ${name('certified')}, locked ${name('locked')} and committed ${committed}.`
    const run = this.runEndingIn(this.viewAt('certified'))
    return `This certificate **commits nothing**. That takes three from consecutive views, and since the gap there ${run === 1 ? 'is only one' : 'are only two'}.`
  }
}

export const pipeline: Game<Pipeline> = {
  title: 'Commit block {A}',
  goal: 'Each block carries a certificate: votes from three of the four nodes for the block before it. A vote for a later block also counts for {A}.',
  start: () => new Pipeline(),
  moves: (state) => state.moves(),
  play: (state, move) => state.play(move),
  next: (state) => state.moves()[0],
  narration: ({ narration }) => narration,
  isWon: (state) => state.viewAt('committed') >= viewOfA,
  solution: { moves: 'vote2 vote3 vote0' },
}
