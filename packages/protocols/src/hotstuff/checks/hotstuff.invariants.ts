import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { LeaderRotation, leaderRotation, type Turns } from '@quorate/properties/leader-rotation'
import { SnapshotsAgree } from '@quorate/properties/snapshots-agree'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Goal,
  type Invariant,
  type NodeId,
} from '@quorate/protocol-api'
import type { Block, Certificate, HotStuffRecord } from '../hotstuff.messages.ts'
import type { HotStuff } from '../hotstuff.ts'
import { CertificateUniqueness } from './certificate-uniqueness.ts'
import { CertificatesHaveQuorum, certificatesHaveQuorum } from './certificates-have-quorum.ts'
import { NoConflictingCommits } from './no-conflicting-commits.ts'
import { VoteDurability } from './vote-durability.ts'

/** HotStuff's own safety properties. The checkers common to all log protocols are added later. */
export function hotStuffCheckers(context: CheckerContext): Checker<HotStuff>[] {
  const { viewTimeoutMs = 0 } = context.parameters
  const faulty = Math.ceil(context.nodes.length / 3) - 1
  return [
    new CertificatesHaveQuorum(context.nodes.length),
    new CertificateUniqueness(),
    new NoConflictingCommits(),
    new VoteDurability(),
    new LeaderRotation(turnsOf),
    new SnapshotsAgree((record: HotStuffRecord) => {
      if (record.kind !== 'checkpoint') return undefined
      return { after: record.checkpoint.height, content: record.checkpoint.content }
    }),
    new BoundedTimeouts<HotStuff>(context, {
      waitingFor: ({ timerIsSet, interrupted, curView }) =>
        timerIsSet && !interrupted ? curView : undefined,
      // The timeout grows with every f + 1 failed views since the last commit.
      timeoutMs: ({ timeouts }) => viewTimeoutMs * (1 + Math.floor(timeouts / (faulty + 1))),
    }),
  ]
}

/** Each node leads one view in n. */
function turnsOf(node: HotStuff): Turns {
  return {
    leaderAt: (turn) => node.leaderOf(node.curView + turn),
    shares: node.host.nodes.map(() => 1),
  }
}

const oneCertificatePerView: Invariant<HotStuff> = {
  property: 'certificate uniqueness',
  broken(nodes) {
    const first = new Map<number, { readonly node: NodeId; readonly block: Uint8Array }>()
    for (const [id, node] of nodes) {
      for (const { view, block } of certificatesKnownTo(node)) {
        const known = first.get(view)
        if (known === undefined) first.set(view, { node: id, block })
        else if (!equalBytes(known.block, block)) {
          return { nodes: [known.node, id], message: `two blocks of view ${view} are certified` }
        }
      }
    }
    return undefined
  },
}

function certificatesKnownTo(node: HotStuff): Certificate[] {
  const carried = [...node.tree.values()].map(({ justify }) => justify)
  return [node.genericQC, node.lockedQC, ...carried]
}

const noConflictingCommits: Invariant<HotStuff> = {
  property: 'no conflicting commits',
  broken(nodes) {
    const living = [...nodes]
    for (const [shorterId, shorter] of living) {
      for (const [longerId, longer] of living) {
        const { height, block } = shorter.executed
        const other = committedAt(longer, height)
        if (other !== undefined && !equalBytes(other, block)) {
          const message = `the chains of nodes ${shorterId} and ${longerId} differ at height ${height}`
          return { nodes: [shorterId, longerId], message }
        }
      }
    }
    return undefined
  },
}

/** The id of the block that a node has committed at a height, if it still knows it. */
function committedAt(node: HotStuff, height: number): Uint8Array | undefined {
  const { executed, checkpoint } = node
  if (height > executed.height || height < checkpoint.height) return undefined
  if (height === checkpoint.height) return checkpoint.block
  let block: Block | undefined = node.tree.get(executed.view)
  while (block !== undefined && block.height > height) block = node.blockOf(block.justify)
  return block?.id
}

const locksAreCarriedOn: Invariant<HotStuff> = {
  property: 'no lock is above the highest certificate',
  broken(nodes) {
    for (const [id, { genericQC, lockedQC }] of nodes) {
      if (lockedQC.view > genericQC.view) {
        return {
          nodes: [id],
          message: `node ${id} is locked on view ${lockedQC.view} and has no higher certificate`,
        }
      }
    }
    return undefined
  },
}

/** The safety properties as predicates over one state, for the model checker. */
export const hotStuffInvariants: readonly Invariant<HotStuff>[] = [
  certificatesHaveQuorum,
  oneCertificatePerView,
  noConflictingCommits,
  locksAreCarriedOn,
  leaderRotation(turnsOf),
]

/** Every correct node executes a request. */
export const hotStuffProgress: Goal<HotStuff> = {
  property: 'progress',
  reached: (nodes) => [...nodes.values()].every(({ lastIndex }) => lastIndex > 0),
}
