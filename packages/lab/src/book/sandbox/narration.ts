import { pluralize } from '@quorate/primitives/quantity'
import type { NodeId } from '@quorate/protocol-api'
import { capitalize, listText } from '@quorate/protocol-api/text/caption-text'
import { quorumOf } from '@quorate/protocols/pbft/quorum'
import { type Value, values } from '../kit/values.ts'
import { type Action, allNodes, members, samsNode, sides, stranger } from './network/actions.ts'
import { nodesWith, type Snapshot, statuses } from './network/snapshot.ts'
import { durationInWords, nodeName, payeeName, paymentName } from './phrases.ts'

interface Step {
  readonly action: Action
  readonly before: Snapshot
  readonly now: Snapshot
}

/** The sentences that say what an action has changed, as markup for `RichText`. */
export function narrationOf(step: Step): string[] {
  return [
    aboutAction(step),
    aboutSam(step),
    aboutLeader(step),
    ...values.flatMap((payee) => aboutPayment(payee, step)),
    aboutBank(step),
    aboutStranger(step),
  ].filter((sentence) => sentence !== undefined)
}

function aboutAction({ action, before, now }: Step): string | undefined {
  switch (action.kind) {
    case 'cut':
      return 'The network is {fault:cut}, so the two sides cannot hear each other.'
    case 'heal':
      return 'The network is whole again.'
    case 'wait':
      return `You waited ${durationInWords(now.elapsedMicros - before.elapsedMicros)}.`
    case 'off':
    case 'on':
      return `${capitalize(nodeName(action.node))} is ${action.kind}.`
    case 'pay':
      return now.nodes[action.node] ? undefined : `${capitalize(nodeName(action.node))} is off.`
    case 'cheat':
      return now.nodes[samsNode] ? undefined : 'Sam’s node is off.'
  }
}

function aboutSam({ action, before, now }: Step): string | undefined {
  const { cheating } = now
  if (!cheating || !now.nodes[samsNode]) return undefined
  const isNews = action.kind === 'cheat' || cheating.stage !== before.cheating?.stage
  if (!isNews && !(cheating.stage === 'mining' && action.kind === 'wait')) return undefined
  switch (cheating.stage) {
    case 'waiting':
      return now.protocol === 'raft'
        ? 'Sam’s node has not lied yet: it must be the leader, and reach a member on the right that has no payment in its log.'
        : 'Sam’s node has not lied yet: it must be the leader while Sam still has his $100.'
    case 'lied':
      return `As the leader, Sam’s node {fault:lied}: it sent ${paymentName('A')} to one side, and ${paymentName('B')} to the other.`
    case 'mining':
      return `Sam is mining a {fault:secret branch} that pays ${payeeName(cheating.secretPayee)}: it has ${pluralize(cheating.secretBlocks, 'block')}, and the public branch has ${cheating.publicBlocks}.`
    case 'published':
      return 'Sam has published his {fault:secret branch}.'
  }
}

function aboutLeader({ before, now }: Step): string | undefined {
  if (now.leader === undefined || now.leader === before.leader) return undefined
  const isAlreadySaid = now.leader === samsNode && now.cheating?.stage !== before.cheating?.stage
  return isAlreadySaid ? undefined : `${capitalize(nodeName(now.leader))} is the leader now.`
}

function aboutPayment(payee: Value, { action, before, now }: Step): string[] {
  const changed = allNodes.filter((id) => {
    const [was, is] = [before, now].map(({ nodes }) => nodes[id]?.payments[payee])
    // The sentence about Sam already says whom a new secret branch pays.
    return now.nodes[id] && is !== was && (is !== 'secret' || was !== undefined)
  })
  const isAskedFor =
    (action.kind === 'pay' && action.payee === payee) ||
    (action.kind === 'wait' && nodesWith(now, payee, 'pending').length > 0)
  const clauses = statuses.flatMap((status) => {
    const nodes = nodesWith(now, payee, status)
    if (nodes.length === 0) return []
    return status === 'secret'
      ? 'on Sam’s **secret** branch'
      : `**${status}** ${locationOf(nodes, now)}`
  })
  if (clauses.length === 0 || (changed.length === 0 && !isAskedFor)) return []
  const sentences = [`${paymentName(payee)} is ${clauses.join(', and ')}.`]
  const micros = now.microsUntilFinal[payee]
  const isNewlyFinal = micros !== undefined && before.microsUntilFinal[payee] === undefined
  if (isNewlyFinal) {
    const verb = nodesWith(now, payee, 'final').length > 0 ? 'became' : 'had become'
    sentences.push(`It ${verb} final after ${durationInWords(micros)}.`)
  }
  if (micros === undefined && now.nodes[samsNode]?.payments[payee] === 'final')
    sentences.push('What Sam’s own node says does not count, because it cheats.')
  const hasLostBlock = (id: NodeId) =>
    now.nodes[id]?.payments[payee] === 'undone'
      ? before.nodes[id]?.balances[payee] || (isNewlyFinal && before.nodes[id])
      : before.nodes[id]?.payments[payee] === 'final'
  if (changed.some(hasLostBlock)) sentences.push('A longer chain has replaced its block.')
  return sentences
}

function locationOf(nodes: readonly NodeId[], now: Snapshot): string {
  const isAllOf = (group: readonly NodeId[]) =>
    nodes.length > 1 && nodes.join() === group.filter((id) => now.nodes[id]).join()
  if (isAllOf(allNodes)) return 'at every running node'
  if (isAllOf(sides.left)) return 'on the left'
  if (isAllOf(sides.right)) return 'on the right'
  if (isAllOf(members)) return 'at every running node but the stranger'
  return `at ${listText(nodes.map(nodeName))}`
}

function aboutBank({ action, before, now }: Step): string | undefined {
  if (now.bank === 'stopped') {
    const { length } = members
    const quorum = now.protocol === 'pbft' ? quorumOf(length) : Math.floor(length / 2) + 1
    return `The bank has **stopped**: it needs ${quorum} of its ${length} members to be on and connected.`
  }
  if (now.bank === 'off') return 'No honest node is left to run the bank.'
  if (before.bank !== 'working') return 'The bank works again.'
  const isWaiting = values.some((payee) =>
    nodesWith(now, payee, 'pending').some((id) => id !== stranger),
  )
  if (now.protocol === 'raft' && now.isCut && isWaiting)
    return 'The left side still works, but the right side waits, because it has no majority.'
  return action.kind === 'off' ? 'The bank still works.' : undefined
}

function aboutStranger({ action, before, now }: Step): string | undefined {
  const isNews = now.stranger !== before.stranger
  const isInvolved = 'node' in action && action.node === stranger && now.nodes[stranger]
  if (now.stranger === 'refused' && (isNews || isInvolved))
    return 'The members **refuse** the stranger’s messages, because it is not on their list.'
  if (isNews) return 'The stranger has mined a block, and another node has **accepted** it.'
  const percent = now.nodes[stranger]?.chain?.percent
  if (isInvolved && action.kind === 'on' && percent !== undefined)
    return `It has asked nobody, and mines with ${percent}% of the power.`
  return undefined
}
