import type { NodeId } from '@quorate/protocol-api'
import { nodeList, nodesDo } from '../bft/node-list.ts'
import type { PbftViews } from './pbft-views.ts'

/** Makes a move, and says what it did. */
export function playAndNarrate(views: PbftViews, move: string): string {
  const [verb, id] = [move.slice(0, -1), Number(move.at(-1))]
  const executed = () => views.correct.filter((node) => views.executedBy(node))
  const before = executed()
  views.play(move)
  if (move === 'timeout') return timeoutText(views)
  if (verb === 'request') return requestText(views)
  const value = views.proposalAt(id)
  if (value === undefined)
    return `Node ${id} repeats your calculation, and **refuses {${verb}}**. The requests that you had to forward contain a certificate for {${views.required}}.`
  if (executed().length > before.length) return executionText(views, id)
  const count = (phase: 'prepare' | 'commit') => views.signersAt(id, phase).length
  if (verb === 'commit')
    return `Node ${id} has only ${count('commit')} of ${views.quorum} commit messages. It cannot execute {${value}} until more nodes are prepared.`
  if (views.isPrepared(id))
    return count('prepare') < views.quorum
      ? `Node ${id} accepts {${value}}, and {fault:counts itself as prepared} without waiting for the others.`
      : `Node ${id} has ${views.quorum} signatures for {${value}}, so it is **prepared**. It keeps them as a certificate, and sends everyone a commit message.`
  if (verb === 'prepare')
    return `Node ${id} has only ${count('prepare')} of ${views.quorum} signatures for {${value}}. Another backup has to accept the proposal first.`
  return id === views.primary
    ? `A client sends {${value}} to the primary, which proposes it for the first position. The pre-prepare messages are on their way.`
    : `Node ${id} accepts {${value}} for the first position. It signs a prepare message, and sends it to all the others.`
}

function timeoutText(views: PbftViews): string {
  const omitting = views.correct.filter(
    (id) => views.entryOf(id)?.prepared && views.requests[id]?.prepared.length === 0,
  )
  const certificates =
    omitting.length > 0
      ? `${nodesDo(omitting, '{fault:leaves out its certificate}', '{fault:leave out their certificates}')}.`
      : 'Each request carries its sender’s certificate, if it has one.'
  return `The timers run out, and every node asks for view ${views.view}. ${certificates} Choose whose requests reach node ${views.primary}.`
}

function requestText(views: PbftViews): string {
  const { primary, heard, quorum, required, view } = views
  const isReader = primary === views.reader
  if (views.isChanging)
    return `${isReader ? 'You have' : `Node ${primary} has`} ${heard.length} of the ${quorum} requests that open view ${view}, counting ${isReader ? 'your' : 'its'} own.`
  const requests = `The requests of ${nodeList('node', heard)}`
  if (required === undefined)
    return `${requests} contain no certificate, so **the position is free** in view ${view}. ${isReader ? 'You' : `Node ${primary}`} may propose either command.`
  return `${requests} contain a certificate for {${required}}, so ${isReader ? 'you are supposed to propose' : `node ${primary} proposes`} {${required}} again in view ${view}.`
}

function executionText(views: PbftViews, id: NodeId): string {
  const value = views.executedBy(id)
  const other = views.correct.find((node) => (views.executedBy(node) ?? value) !== value)
  if (other !== undefined)
    return `**Node ${id} executes {${value}}, but node ${other} has executed {${views.executedBy(other)}}** in the same position. Their logs will never agree.`
  return views.signersAt(id, 'commit').length < views.quorum
    ? `Node ${id} is prepared, and {fault:executes at once}. It does not know whether anybody else has a certificate for {${value}}.`
    : `Node ${id} has ${views.quorum} commit messages, so it knows that a quorum is prepared. It **executes {${value}}**.`
}

export function viewText(views: PbftViews, id: NodeId): string {
  const [value, executed] = [views.proposalAt(id), views.executedBy(id)]
  if (views.isChanging)
    return id === views.primary
      ? `Node ${id} knows only the requests that have reached it. It cannot wait for all four, since one node may never answer.`
      : `Node ${id} has left the old view, and waits for node ${views.primary} to open the new one.`
  if (executed) return `Node ${id} has executed {${executed}}. It cannot see who else has.`
  if (value === undefined) return `Node ${id} has no proposal for the first position in this view.`
  return views.isPrepared(id)
    ? `Node ${id} is prepared for {${value}}. It does not know yet whether a quorum is, so it waits for more commit messages.`
    : `Node ${id} has accepted {${value}}. It does not know yet whether a quorum was told the same.`
}
