import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import { capitalize, nodesText, numberInWords } from '@quorate/protocol-api/text/caption-text'
import { commander, type Generals } from '../byzantine-generals.ts'

type Lieutenant = readonly [id: NodeId, node: Generals]

/** The caption, from the view of an observer who knows which generals are traitors. */
export function generalsCaption(
  nodes: ReadonlyMap<NodeId, Generals>,
  { byzantine }: FaultState,
): Caption {
  const loyal = [...nodes].filter(([id]) => id !== commander && !byzantine.includes(id))
  const [first] = loyal
  if (first === undefined)
    return { title: 'No loyal lieutenant is left.', reason: 'The conditions hold trivially.' }
  const traitor = byzantine.includes(commander)
  const order = nodes.get(commander)?.order
  if (loyal.every(([, { decision }]) => decision !== undefined)) {
    return decided(loyal, traitor ? undefined : (order ?? 'retreat'), byzantine)
  }
  const { lastRound } = first[1]
  const round = Math.min(first[1].round, lastRound)
  if (round === 0) {
    return {
      title:
        order === undefined
          ? 'The commander has not chosen an order yet.'
          : `The commander is about to order: ${order}.`,
      reason: traitor
        ? 'But the commander is a traitor, and may tell each lieutenant something else.'
        : 'It is sent to every lieutenant when the round ends.',
    }
  }
  if (round === 1) {
    return {
      title: traitor
        ? 'The commander is a traitor.'
        : `The commander orders: ${order ?? 'nothing'}.`,
      reason: traitor
        ? 'Each lieutenant receives an order, but the orders may differ.'
        : 'It goes to every lieutenant. None of them knows yet whether the others received the same order.',
    }
  }
  const whose = byzantine.filter((id) => id !== commander)
  const traitors =
    whose.length === 0 ? '' : ` ${capitalize(nodesText(whose, 'traitor'))} may relay anything.`
  return {
    title: 'The lieutenants compare the orders they received.',
    reason: `In round ${round} of ${lastRound}, each relays what it received in the previous round.${traitors}`,
  }
}

/** @param order what a loyal commander ordered */
function decided(
  loyal: readonly Lieutenant[],
  order: string | undefined,
  byzantine: readonly NodeId[],
): Caption {
  const choosing = (what: string) =>
    loyal.filter(([, { decision }]) => decision === what).map(([id]) => id)
  const [attacking, retreating] = [choosing('attack'), choosing('retreat')]
  const traitors = `${numberInWords(byzantine.length)} ${byzantine.length === 1 ? 'traitor' : 'traitors'}`
  if (attacking.length > 0 && retreating.length > 0) {
    return {
      title: 'The loyal lieutenants disagree.',
      reason: `${verb(attacking, 'attack')}, ${verb(retreating, 'retreat')}: ${byzantine.length === 0 ? 'some messages arrived too late' : `${traitors} were too many`}.`,
    }
  }
  const what = attacking.length > 0 ? 'attack' : 'retreat'
  const title = `All loyal lieutenants ${what}.`
  if (order === undefined) {
    return {
      title,
      reason:
        'The commander was a traitor, so either order is correct as long as they all obey the same one.',
    }
  }
  if (order !== what) {
    return {
      title,
      reason: `But the commander is loyal, and ordered them to ${order}: they were misled.`,
    }
  }
  return {
    title,
    reason:
      byzantine.length === 0
        ? 'It is what the commander ordered.'
        : `It is what the commander ordered, whatever ${traitors} said.`,
  }
}

function verb(ids: readonly NodeId[], what: string): string {
  return `${capitalize(nodesText(ids, 'general'))} ${what}${ids.length === 1 ? 's' : ''}`
}
