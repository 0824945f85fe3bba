import type { Caption, FaultState, NodeId, NodeSummary, Presentation } from '@quorate/protocol-api'
import type { Choice } from '@quorate/protocol-api/contract/pictures/population'
import { rules } from '../snow.parameters.ts'
import type { Snowball, SnowballMessage } from '../snowball.ts'
import { populationItems } from './population.ts'
import { stallCaption } from './stall.ts'

export const snowballPresentation: Presentation<Snowball> = {
  summary,
  message(message) {
    const { kind, colour } = message as SnowballMessage
    const period = hueOf(colour)
    return kind === 'query'
      ? { kind: 'request', period, text: 'asks for its colour' }
      : { kind: 'vote', period, text: `votes for ${colour}` }
  },
  picture: {
    kind: 'population',
    items(node) {
      const { preference, confidence, isDecided } = node
      return populationItems(
        node,
        { choice: choiceOf(preference), confidence, isDecided },
        choiceOf,
      )
    },
  },
  caption,
}

/** The lab's first colour is blue, and its fifth is red. */
function hueOf(colour: string): number {
  return colour === 'red' ? 5 : 1
}

function choiceOf(name: string): Choice | undefined {
  return name === '' ? undefined : { name, hue: hueOf(name) }
}

function summary({ preference, isDecided, confidence }: Snowball): NodeSummary {
  if (preference === '') return { status: 'follower', role: 'uncoloured' }
  const period = { name: 'confidence', number: confidence, hue: hueOf(preference) }
  return {
    status: isDecided ? 'decided' : 'follower',
    role: isDecided ? 'decided' : 'polls',
    period,
    value: preference,
  }
}

function caption(nodes: ReadonlyMap<NodeId, Snowball>, faults: FaultState): Caption {
  const { byzantine } = faults
  const correct = [...nodes].filter(([id]) => !byzantine.includes(id)).map(([, node]) => node)
  const [first] = correct
  if (first === undefined)
    return { title: 'No correct node is up.', reason: 'Nobody polls, and nobody answers.' }
  const { k, alphaPreference, beta, rule } = first.parameters
  const count = (colour: string) => correct.filter(({ preference }) => preference === colour).length
  const decided = new Set(
    correct.filter(({ isDecided }) => isDecided).map(({ preference }) => preference),
  )
  const [red, blue] = [count('red'), count('blue')]
  const larger = red > blue ? 'red' : 'blue'
  const decides =
    rule === rules.slush ? `after ${beta} polls` : `after ${beta} successful polls in a row`
  if (decided.size > 1) {
    return {
      title: 'Nodes have decided different colours.',
      reason:
        'Samples can mislead. Larger samples and more polls make that less likely, but never impossible.',
    }
  }
  if (correct.every(({ isDecided }) => isDecided)) {
    return {
      title: `Every node that is up has decided ${larger}.`,
      reason: `Each asked only ${k} nodes at a time, however many there are.`,
    }
  }
  if (red + blue === 0) {
    return {
      title: 'No node has a colour yet.',
      reason: 'A node takes the colour of its client, or of the first node that polls it.',
    }
  }
  // Slush decides after a fixed number of polls, whether or not they succeed.
  const undecided = rule === rules.slush ? [] : correct.filter(({ isDecided }) => !isDecided)
  const stall = stallCaption(undecided, faults)
  if (stall) return stall
  if (red === 0 || blue === 0) {
    return {
      title: `Only ${larger} is left.`,
      reason: `No node can see that. It decides ${decides}.`,
    }
  }
  return {
    title: `The split is ${red} red to ${blue} blue.`,
    reason: `Each node asks a sample of ${k}, and a poll succeeds if ${alphaPreference} agree. The larger side wins more polls, so any imbalance grows.`,
  }
}
