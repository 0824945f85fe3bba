import { type AnyNodeClass, type Attack, decode, encode, type NodeId } from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { Checkpoint } from '../../bft-log/checkpoints.ts'
import { CheckpointContent } from '../../bft-log/execution.ts'
import { oldestPending } from '../../bft-log/requests.ts'
import {
  Block,
  type BlockRef,
  Certificate,
  dummy,
  type Message,
  type Statement,
} from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'

/** Derives a class from Simplex or Minimmit. It is abstract only to the compiler, which sees a `Replica`. */
type Variant = (Base: typeof Replica) => typeof Replica

function variantOf(Base: typeof Replica, variant: Variant): AnyNodeClass<Replica> {
  return variant(Base) as unknown as AnyNodeClass<Replica>
}

/** Another valid block for the same view. It has the same parent, and lacks the requests or repeats one. */
export function conflictingBlock(node: Replica, { view, parent, requests }: Block): Block {
  const other = requests.length > 0 ? [] : oldestPending(node, () => false).slice(0, 1)
  return node.createBlock(view, parent, other)
}

/** Sends one node everything that helps to finalise a block. */
function sendSupport(node: Replica, to: NodeId, { view, id }: Pick<Block, 'view' | 'id'>): void {
  for (const kind of new Set(['vote', node.finalisedBy] as const)) {
    const statement = { kind, view, block: id }
    node.host.send(to, { ...statement, signature: node.signatureOf(statement) })
  }
}

/** Sends each half of the nodes its own block, and tells each half that it supports that block. */
const equivocates: Variant = (Base) => {
  abstract class Equivocates extends Base {
    override sendBlock(block: Block): void {
      this.record({ kind: 'block', block })
      const other = conflictingBlock(this, block)
      for (const to of this.host.peers) {
        const own = to % 2 === 0 ? block : other
        this.host.send(to, { kind: 'propose', block: own })
        sendSupport(this, to, own)
      }
    }
  }
  return Equivocates
}

/** Supports each block towards one half of the nodes, and sends `nullify` to the other half. */
const doubleSigns: Variant = (Base) => {
  abstract class DoubleSigns extends Base {
    override onProposal({ view, id }: Block): void {
      this.recordStatement({ kind: 'vote', view, block: id })
      const signature = this.signatureOf({ kind: 'nullify', view, block: dummy })
      for (const to of this.host.peers) {
        if ((to + view) % 2 === 0) this.host.send(to, { kind: 'nullify', view, signature })
        else sendSupport(this, to, { view, id })
      }
    }
  }
  return DoubleSigns
}

/** Extends the grandparent. The block that it skips is notarised, and about to become final. */
const skipsViews: Variant = (Base) => {
  abstract class SkipsViews extends Base {
    override chooseParent(): BlockRef | undefined {
      const parent = super.chooseParent()
      return (parent && this.blockOf(parent)?.parent) ?? parent
    }
  }
  return SkipsViews
}

/** Proposes an empty child of every block, before the next leader can propose its own. */
const impersonatesLeaders: Variant = (Base) => {
  abstract class ImpersonatesLeaders extends Base {
    override sign(kind: Statement['kind'], view: number, block?: Uint8Array): void {
      super.sign(kind, view, block)
      if (kind !== 'vote' || block === undefined || !this.isBusy) return
      const child = this.createBlock(view + 1, { view, block }, [])
      this.broadcast({ kind: 'propose', block: child })
    }
  }
  return ImpersonatesLeaders
}

/** Answers every proposal with a nullification that repeats its own signature. */
const forgesCertificates: Variant = (Base) => {
  abstract class ForgesCertificates extends Base {
    override onProposal(proposal: Block): void {
      const { view } = proposal
      this.recordStatement({ kind: 'vote', view, block: proposal.id })
      const kind = 'nullification'
      const signature = this.signatureOf({ kind: 'nullify', view, block: dummy })
      const signatures = this.host.nodes.map(() => ({ node: this.host.self, signature }))
      const certificate = Certificate({ kind, view, block: dummy, signatures })
      this.broadcast({ kind: 'certificate', certificate })
    }
  }
  return ForgesCertificates
}

/** Answers a node that is catching up with an emptied block, and with a state in which no request has run. */
const forgesHistory: Variant = (Base) => {
  abstract class ForgesHistory extends Base {
    override onFetchBlocks(from: NodeId, wanted: Message<'fetchBlocks'>): void {
      const block = this.blockOf(wanted)
      if (block !== undefined) {
        this.host.send(from, { kind: 'blocks', blocks: [Block({ ...block, requests: [] })] })
      }
      if (this.checkpoint === undefined) return
      const state = decode(CheckpointContent, this.checkpoint.content)
      const content = encode(CheckpointContent, { ...state, sessions: new Map() })
      const checkpoint = Checkpoint({ ...this.checkpoint, content })
      this.host.send(from, { kind: 'snapshot', checkpoint })
    }
  }
  return ForgesHistory
}

/** Changes the last byte of each command, so that it is still well-formed. */
const forgesRequests: Variant = (Base) => {
  abstract class ForgesRequests extends Base {
    override batchFor(parent: BlockRef): Request[] {
      return super.batchFor(parent).map((request) => {
        const body = request.body.map((byte, i, { length }) => (i === length - 1 ? byte ^ 1 : byte))
        return Request({ ...request, body })
      })
    }
  }
  return ForgesRequests
}

const attacks: readonly (readonly [name: string, what: string, variant: Variant])[] = [
  [
    'equivocates',
    'a leader proposes different blocks to two halves of the nodes, and votes for both',
    equivocates,
  ],
  [
    'double-signs',
    'supports each block towards half of the nodes, and sends nullify to the others',
    doubleSigns,
  ],
  ['skips-views', 'a leader skips a view that is not nullified, to orphan its block', skipsViews],
  ['forges-certificates', 'sends nullifications that repeat its own signature', forgesCertificates],
  [
    'impersonates-leaders',
    'proposes empty blocks in the views of other leaders',
    impersonatesLeaders,
  ],
  ['forges-history', 'sends forged blocks and states to nodes that are behind', forgesHistory],
  ['forges-requests', 'a leader proposes requests that clients did not make', forgesRequests],
]

/** The attacks on both protocols. */
export function replicaAttacks(Base: typeof Replica): Attack<Replica>[] {
  return attacks.map(([name, what, variant]) => ({
    name,
    what,
    node: variantOf(Base, variant),
    inChaos: true,
  }))
}
