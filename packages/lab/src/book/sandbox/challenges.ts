import type { NodeId } from '@quorate/core/model'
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
  readonly control?: Action | ProtocolName | 'restart' | 'cheat' | 'next'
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
    raft: { canWin: true, why: 'but only if a node lies. In a cut, the smaller side waits.' },
    pbft: { canWin: false, why: 'not with one lying node. A payment needs four of five votes.' },
    nakamoto: {
      canWin: true,
      why: 'with a long cut, or with a secret branch that outgrows the public one.',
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
  const { cheating } = run
  if (
    cheating?.stage === 'mining' &&
    cheating.publicBlocks - cheating.secretBlocks > 2 * finalDepth
  )
    return { text: 'Sam is far behind. Give him more power, or start again.', control: 'restart' }
  if (cheating)
    return (
      hintToSwitchOn(run, members) ?? {
        text: 'Let time pass, and see whose branch grows faster.',
        control: wait,
      }
    )
  const [[left], [right]] = [paymentsOn(run, 'left'), paymentsOn(run, 'right')]
  if (left && left === right)
    return {
      text: 'Both sides have the same payment now. Start again, and keep the sides apart.',
      control: 'restart',
    }
  if (!run.isCut)
    return { text: 'What if the nodes could not all hear each other?', control: { kind: 'cut' } }
  if (left && right)
    return {
      text: `A payment is final once it is ${finalDepth} blocks deep. Let the nodes mine.`,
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

function hintForLeader(run: Snapshot): Hint {
  if (run.cheating?.stage === 'lied' && run.protocol === 'pbft')
    return { text: 'Would Raft notice the same lie?', control: 'raft' }
  const isUntouched = !run.cheating && !run.isCut && run.nodes[samsNode]?.balances.Sam
  return isUntouched
    ? { text: 'Honest nodes never pay twice here. What if the leader lies?', control: 'cheat' }
    : { text: 'Start again, and let Sam cheat before anybody is paid.', control: 'restart' }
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
    raft: { canWin: true, why: 'as soon as no three members can hear each other.' },
    pbft: { canWin: true, why: 'as soon as no four members can hear each other. A cut is enough.' },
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
