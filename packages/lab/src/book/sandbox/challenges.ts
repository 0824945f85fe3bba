import type { NodeId } from '@quorate/protocol-api'
import { type Value, values } from '../kit/values.ts'
import { otherPayment, payees } from '../landing/payees.ts'
import {
  type Action,
  members,
  type ProtocolName,
  samsNode,
  sides,
  stranger,
} from './network/actions.ts'
import { finalDepth, isSpentTwice, nodesWith, type Snapshot } from './network/snapshot.ts'
import { nodeName } from './phrases.ts'

/** What to try next, and the control that does it. */
export interface Hint {
  readonly text: string
  readonly control?:
    | Action
    | ProtocolName
    | 'restart'
    | 'cheat'
    | 'more power'
    | 'next'
    | 'rewind'
    | 'redo'
}

export interface Challenge {
  readonly title: string
  readonly goal: string
  /** The protocol under which it is offered. */
  readonly protocol: ProtocolName
  isWon(run: Snapshot): boolean
  /** What a run that wins has achieved. */
  readonly success: string
  /** For a run that has not won. */
  hint(run: Snapshot): Hint
  /** Whether it can be won under each protocol, and why. */
  readonly answers: Record<ProtocolName, { readonly canWin: boolean; readonly why: string }>
}

const wait = { kind: 'wait' } as const

const spendTwice: Challenge = {
  title: 'Spend the $100 twice',
  goal: 'Sam has only $100. Help him pay it to both Ann and Ben, so that both payments are final.',
  protocol: 'nakamoto',
  isWon: isSpentTwice,
  success: 'Ann and Ben were both told that the $100 is theirs.',
  hint: (run) => (run.protocol === 'nakamoto' ? hintForMiners(run) : hintForLeader(run)),
  answers: {
    raft: {
      canWin: true,
      why: 'but only if a node lies. A cut is not enough, because the smaller side waits.',
    },
    pbft: {
      canWin: false,
      why: 'not with one lying node. Each payment needs four of five votes, so honest nodes would have to vote for both.',
    },
    nakamoto: {
      canWin: true,
      why: 'with a long cut, or by mining in secret. With less than half of the power, that works only by chance.',
    },
  },
}

function paymentsOn(run: Snapshot, side: keyof typeof sides): Value[] {
  return values.filter((payee) =>
    [...nodesWith(run, payee, 'pending'), ...nodesWith(run, payee, 'final')].some((id) =>
      sides[side].includes(id),
    ),
  )
}

/** Undefined if all of these nodes are on. */
function hintToSwitchOn(run: Snapshot, needed: readonly NodeId[]): Hint | undefined {
  const node = needed.find((id) => !run.nodes[id])
  if (node === undefined) return undefined
  return { text: `Switch ${nodeName(node)} on.`, control: { kind: 'on', node } }
}

function hintForMiners(run: Snapshot): Hint {
  if (run.cheating) return hintToSwitchOn(run, members) ?? hintForRace(run)
  const [[left], [right]] = [paymentsOn(run, 'left'), paymentsOn(run, 'right')]
  if (left && left === right)
    return (
      hintToSwitchOn(run, [samsNode]) ?? {
        text: 'Both sides have the same payment, so it is too late for a cut. What if Sam mines in secret?',
        control: 'cheat',
      }
    )
  if (!run.isCut)
    return { text: 'What if the nodes could not all hear each other?', control: { kind: 'cut' } }
  if (left && right)
    return {
      text: `The nodes record payments in a chain of blocks. A payment is final after ${finalDepth} blocks, which takes time.`,
      control: wait,
    }
  const side = left ? 'right' : 'left'
  const payee = otherPayment(left ?? right ?? 'B')
  const node = sides[side].findLast((id) => run.nodes[id])
  if (node === undefined)
    return {
      text: `Switch on a node on the ${side}.`,
      control: { kind: 'on', node: side === 'left' ? 2 : 4 },
    }
  const text = `Pay ${payees[payee]} at a node on the ${side}.`
  return { text, control: { kind: 'pay', payee, node } }
}

function hintForRace({ nodes, cheating }: Snapshot): Hint {
  if (cheating?.stage !== 'mining')
    return { text: 'Give the other nodes time to follow.', control: wait }
  if ((nodes[samsNode]?.chain?.percent ?? 0) > 50)
    return {
      text: 'With more than half of the power, Sam wins in the end. Let time pass.',
      control: wait,
    }
  return cheating.publicBlocks - cheating.secretBlocks > finalDepth
    ? { text: 'Sam is far behind. Give him more than half of the power.', control: 'more power' }
    : {
        text: 'Without a majority of the power, Sam can win only by chance. Let time pass.',
        control: wait,
      }
}

function hintForLeader(run: Snapshot): Hint {
  const missing = hintToSwitchOn(run, members)
  const hasUnpaidNode = members.some((id) => run.nodes[id]?.balances.Sam)
  const cheat = {
    text: 'Honest nodes never pay twice here. What if the leader lies?',
    control: 'cheat',
  } as const
  if (run.protocol === 'pbft') {
    if (run.cheating?.stage === 'lied')
      return { text: 'Would Raft notice the same lie?', control: 'raft' }
    if (run.leader === samsNode && run.nodes[samsNode]?.balances.Sam) return cheat
    return {
      text: 'To see Sam’s node lie, start again and let Sam cheat at once, while it still leads.',
      control: 'restart',
    }
  }
  if (!run.cheating && run.nodes[samsNode] && (hasUnpaidNode || missing)) return cheat
  if (missing) return missing
  if (run.isCut && hasUnpaidNode)
    return { text: 'Sam’s node must reach both sides.', control: { kind: 'heal' } }
  return { text: 'To break Raft, start again and let Sam cheat first.', control: 'restart' }
}

const stopBank: Challenge = {
  title: 'Stop the bank',
  goal: 'Leave an honest node on, but make sure that no new payment can become final anywhere.',
  protocol: 'raft',
  isWon: (run) => run.hasEverStopped,
  success: 'The bank stopped, although an honest node was on.',
  hint(run) {
    if (run.bank === 'off')
      return {
        text: 'That is too easy. Switch an honest node back on.',
        control: { kind: 'on', node: 1 },
      }
    const [node, ...others] = members
      .filter((id) => run.nodes[id] && (id !== samsNode || !run.cheating))
      .reverse()
    return node === undefined || others.length === 0
      ? { text: 'Even one miner goes on, only more slowly. Would Raft?', control: 'raft' }
      : { text: 'Switch nodes off. How many can the bank lose?', control: { kind: 'off', node } }
  },
  answers: {
    raft: { canWin: true, why: 'because it needs three members that are on and connected.' },
    pbft: { canWin: true, why: 'because it needs four. Even a cut stops it.' },
    nakamoto: {
      canWin: false,
      why: 'not by cuts or crashes. Any miner goes on, only more slowly.',
    },
  },
}

const notListed = { canWin: false, why: 'because only the members on the list may vote.' }

const getSay: Challenge = {
  title: 'Get a say without permission',
  goal: 'Nobody knows the stranger. Get another node to accept its vote or its block.',
  protocol: 'raft',
  isWon: (run) => run.stranger === 'has a say',
  success: 'The stranger added a block to another node’s chain, and asked nobody.',
  hint(run) {
    const isHeard = members.some(
      (id) => id !== samsNode && run.nodes[id] && (!run.isCut || sides.right.includes(id)),
    )
    const missing = hintToSwitchOn(run, isHeard ? [stranger] : [stranger, 4])
    if (missing) return missing
    if (run.protocol !== 'nakamoto')
      return { text: 'Which protocol has no list of members?', control: 'nakamoto' }
    return {
      text: 'Give the stranger time to mine a block.',
      control: wait,
    }
  },
  answers: {
    raft: notListed,
    pbft: notListed,
    nakamoto: { canWin: true, why: 'because a block needs only a proof of work, whoever made it.' },
  },
}

export const challenges: readonly Challenge[] = [spendTwice, stopBank, getSay]
