import { encode, equalBytes, type NodeId } from '@quorate/protocol-api'
import { hotStuffMutants } from '@quorate/protocols/hotstuff/checks/hotstuff.mutants'
import { NoConflictingCommits } from '@quorate/protocols/hotstuff/checks/no-conflicting-commits'
import { HotStuff } from '@quorate/protocols/hotstuff/hotstuff'
import {
  Block,
  Certificate,
  genesisQC,
  type HotStuffMessage,
  type HotStuffRecord,
  Statement,
  TimeoutCertificate,
} from '@quorate/protocols/hotstuff/hotstuff.messages'
import { Cluster } from '../../kit/cluster.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { type Value, valueIn, values } from '../../kit/values.ts'
import { requestFor } from '../bft/client-requests.ts'

export const reader = 0
export const correct: readonly NodeId[] = [1, 2, 3]
/** With this limit, the blocks fit the picture. */
export const lastView = 9

/** The choice of leaders belongs to the pacemaker, on which HotStuff's safety does not depend (section 6). */
class LedByReader extends HotStuff {
  override leaderOf(): NodeId {
    return reader
  }
}

export interface Proposed {
  readonly branch: Value
  readonly block: Block
  readonly parent: Proposed | undefined
  readonly voters: NodeId[]
  certificate: Certificate | undefined
  isCommitted: boolean
}

/**
 * Three correct HotStuff nodes under a Byzantine leader, which builds one branch that starts with A and one
 * that starts with B. The moves are `A3` and `B3`, which extend a branch in that view, and `cut1`, `heal1`
 * and `restart1`.
 */
export class Branches {
  readonly cluster: Cluster<HotStuff, HotStuffMessage>
  readonly proposed: Proposed[] = []
  /** The nodes from which the leader withholds its blocks. */
  readonly cutOff = new Set<NodeId>()
  #view = 1

  constructor(rulesOff: ReadonlySet<string>) {
    this.cluster = new Cluster({
      nodeClass: withPlantedBugs<HotStuff>(LedByReader, hotStuffMutants, rulesOff),
      nodes: 4,
      byzantine: [reader],
      checkers: [new NoConflictingCommits()],
    })
  }

  get quorum(): number {
    return this.cluster.stateOf(1).quorum
  }

  /** The node that stopped because a second branch was committed after the one that it had executed. */
  get witness(): NodeId | undefined {
    // That is HotStuff's only assertion.
    return this.cluster.failures[0]?.node
  }

  get isForked(): boolean {
    return (
      this.cluster.violation('no conflicting commits') !== undefined || this.witness !== undefined
    )
  }

  lockOf(id: NodeId): Proposed | undefined {
    return this.#withId(this.cluster.stateOf(id).lockedQC.block)
  }

  hasUnwrittenLock(id: NodeId): boolean {
    const records = this.cluster.host(id).records as HotStuffRecord[]
    return this.lockOf(id) !== undefined && !records.some(({ kind }) => kind === 'lock')
  }

  committedBy(id: NodeId): Value | undefined {
    for (const { node, output } of this.cluster.outputs)
      if (node === id && output.kind === 'committed') return valueIn(output.command)
    return undefined
  }

  #withId(id: Uint8Array): Proposed | undefined {
    return this.proposed.find(({ block }) => equalBytes(block.id, id))
  }

  moves(): string[] {
    if (this.isForked) return []
    const views = [this.#view, ...(this.proposed.length > 0 ? [this.#view + 1] : [])]
    const isFree = (value: Value, view: number) =>
      view <= lastView &&
      !this.proposed.some(({ branch, block }) => branch === value && block.view === view)
    return [
      ...values.flatMap((value) =>
        views.filter((view) => isFree(value, view)).map((view) => `${value}${view}`),
      ),
      ...correct.flatMap((id) => [`${this.cutOff.has(id) ? 'heal' : 'cut'}${id}`, `restart${id}`]),
    ]
  }

  play(move: string): void {
    const [verb, number] = [move.slice(0, -1), Number(move.at(-1))]
    if (verb === 'cut') this.cutOff.add(number)
    else if (verb === 'heal') this.cutOff.delete(number)
    else if (verb === 'restart') {
      this.cluster.crash(number)
      this.cluster.restart(number)
    } else {
      if (number > this.#view) this.#endView()
      this.#extend(verb as Value)
    }
  }

  #sign(statement: Statement) {
    const signature = this.cluster.signatures.sign(reader, encode(Statement, statement))
    return { node: reader, signature }
  }

  #send(to: NodeId, message: HotStuffMessage): void {
    this.cluster.hand({ from: reader, to, message })
  }

  /** Lets the view time out. That takes every node to the next one, without showing it any certificate of votes. */
  #endView(): void {
    const { cluster } = this
    const view = this.#view
    for (const id of correct) cluster.step(id, (node) => node.timeout('view'))
    const signatures = cluster
      .drop()
      .flatMap(({ from, to, message }) =>
        to === reader && message.kind === 'newView'
          ? [{ node: from, signature: message.signature }]
          : [],
      )
    const timeout = TimeoutCertificate({ view, signatures })
    for (const id of correct) this.#send(id, { kind: 'sync', justify: genesisQC, timeout })
    this.#view += 1
  }

  #extend(branch: Value): void {
    const { cluster } = this
    const view = this.#view
    const ancestors = this.proposed.filter((one) => one.branch === branch && one.certificate)
    const parent = ancestors.at(-1)
    const content = {
      view,
      height: ancestors.length + 1,
      justify: parent?.certificate ?? genesisQC,
      requests: parent ? [] : [requestFor(cluster.signatures, branch)],
    }
    const block = Block({ id: cluster.node(1).idOf(content), ...content })
    for (const id of correct.filter((node) => !this.cutOff.has(node))) {
      this.#send(id, { kind: 'generic', block, timeout: undefined })
      // A node that lacks the parent has asked for it.
      this.#send(id, { kind: 'blocks', blocks: ancestors.map((one) => one.block).reverse() })
    }
    const votes = [
      this.#sign({ kind: 'vote', view, block: block.id }),
      ...cluster
        .drop()
        .flatMap(({ from, message }) =>
          message.kind === 'vote' ? [{ node: from, signature: message.signature }] : [],
        ),
    ]
    const isCertified = votes.length >= this.quorum
    const certificate = isCertified ? Certificate({ view, block: block.id, votes }) : undefined
    const voters = votes.map(({ node }) => node)
    this.proposed.push({ branch, block, parent, voters, certificate, isCommitted: false })
    this.#markCommitted()
  }

  #markCommitted(): void {
    for (const { executed } of this.cluster.living.values())
      for (let one = this.#withId(executed.block); one; one = one.parent) one.isCommitted = true
  }
}
